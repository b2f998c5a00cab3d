import { may } from "./caller";
import { hasStatus } from "./errors";
import { get, listBuckets, v1 } from "./rest";
import type { Bucket, Schema } from "./types";

export type Entrance = Schema["Folder"] & { details?: Bucket };

/** The buckets and folders that policies name for the user. */
export async function listFolders(signal: AbortSignal): Promise<Schema["Folder"][]> {
  if (may("Administer")) return [];
  try {
    return (await get<Schema["FolderList"]>(v1`/whoami/folders`, signal)).folders;
  } catch (error) {
    if (hasStatus(error, 403)) return [];
    throw error;
  }
}

/** Where the user can begin to browse: their folders, and then the buckets in which they have none. */
export async function listEntrances(signal: AbortSignal): Promise<Entrance[]> {
  const folders = await listFolders(signal);
  const buckets = await listBuckets(signal).catch((error) => {
    if (folders.length > 0 && hasStatus(error, 403)) return [];
    throw error;
  });
  const byName = new Map(buckets.map((bucket) => [bucket.name, bucket]));
  const named = new Set(folders.map(({ bucket }) => bucket));
  const others = buckets.filter(({ name }) => !named.has(name)).map(({ name }) => ({ bucket: name, prefix: "" }));
  return [...folders, ...others].map((folder) => ({ ...folder, details: folder.prefix ? undefined : byName.get(folder.bucket) }));
}
