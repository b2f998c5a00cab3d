// The space that the undo and the snapshots of a bucket keep. It comes from a listing, not from counters.
import { get, v1 } from "./rest";
import type { Schema } from "./types";

export type Retained = Schema["Retained"];
export type SnapshotSpace = Required<Schema["SnapshotSpace"]>;

/** How much is read: the first noncurrent versions, all of them, or all versions, which gives the sizes of snapshots. */
export type Depth = "glance" | "noncurrent" | "sizes";

const glancePages = 10;

export function spaceOf({ snapshots }: Retained, name: string): SnapshotSpace {
  const space = Object.hasOwn(snapshots, name) ? snapshots[name] : undefined;
  return { size: 0, noncurrent_bytes: 0, exclusive_bytes: 0, ...space };
}

function add(sum: Retained, page: Retained): Retained {
  const snapshots = { ...sum.snapshots };
  for (const name of Object.keys(page.snapshots)) {
    const [before, more] = [spaceOf(sum, name), spaceOf(page, name)];
    snapshots[name] = {
      size: before.size + more.size,
      noncurrent_bytes: before.noncurrent_bytes + more.noncurrent_bytes,
      exclusive_bytes: before.exclusive_bytes + more.exclusive_bytes,
    };
  }
  return {
    noncurrent_bytes: sum.noncurrent_bytes + page.noncurrent_bytes,
    undo_bytes: sum.undo_bytes + page.undo_bytes,
    snapshot_bytes: sum.snapshot_bytes + page.snapshot_bytes,
    snapshots,
    next: page.next,
  };
}

/** Adds up the pages of a bucket. If next is set in the result, its figures are lower bounds. */
export async function measure(bucket: string, depth: Depth, signal: AbortSignal): Promise<Retained> {
  const read = (after?: string) => get<Retained>(v1`/buckets/${bucket}/retained`, signal, { after, sizes: depth === "sizes" });
  let sum = await read();
  for (let pages = 1; sum.next && (depth !== "glance" || pages < glancePages); pages++) sum = add(sum, await read(sum.next));
  return sum;
}
