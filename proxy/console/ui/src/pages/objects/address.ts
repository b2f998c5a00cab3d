import { setParameters } from "../../app/router";

/** Opens an object over the current listing, or closes it. The listing keeps its page. */
export const showObject = (key?: string) => setParameters({ object: key }, { state: { earlier: history.state?.earlier } });

export const folderOf = (key: string) => key.slice(0, key.lastIndexOf("/") + 1);

/** Splits BUCKET@NAME, by which the console reads a snapshot. A real bucket has no such name. */
export function snapshotOf(bucket: string) {
  const [source = "", name] = bucket.split("@");
  return name ? { source, name } : undefined;
}
