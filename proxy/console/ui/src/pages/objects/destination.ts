// Reads the new name in a copy or a rename.
import type { ObjectRef } from "../../api/objects";
import { folderOf } from "./address";

export const isFolder = (ref: ObjectRef) => ref.key.endsWith("/");

/**
 * Returns where the source goes. A leading slash means the top of the bucket, whose key is "". An object that is sent to a
 * folder keeps its name. The folders above the source may have any names, but new ones follow the rule of “New folder”.
 */
export function destinationOf(source: ObjectRef, bucket: string, typed: string): ObjectRef {
  const parent = folderOf(source.key.slice(0, -1));
  const kept = typed.startsWith(parent) ? parent : "";
  const added = kept ? typed.slice(kept.length) : typed.replace(/^\/+/, "");
  if (/(^|\/)\.{0,2}\/|(^|\/)\.{1,2}$/.test(added))
    throw new Error("No part of a name can be empty, “.” or “..”. Enter the full key, from the top of the bucket.");

  let key = kept + added;
  const namesFolder = key === "" || key.endsWith("/");
  if (isFolder(source) && !namesFolder) key += "/";
  if (!isFolder(source) && namesFolder) key += source.key.slice(parent.length);

  if (bucket === source.bucket && key === source.key) throw new Error("Choose another name.");
  if (bucket === source.bucket && isFolder(source) && key.startsWith(source.key))
    throw new Error("A folder cannot go into itself.");
  return { bucket, key };
}
