import { setParameters } from "../../app/router";

/** Opens an object over the current listing, or closes it. The listing keeps its page. */
export const showObject = (key?: string) => setParameters({ object: key }, { state: { earlier: history.state?.earlier } });

export const folderOf = (key: string) => key.slice(0, key.lastIndexOf("/") + 1);
