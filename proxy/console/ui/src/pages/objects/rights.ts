import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { useQuery } from "../../lib/query";
import { snapshotOf } from "./address";

/** The changes that are worth offering in a folder. The cluster still decides each request. */
export type Rights = Record<"write" | "tag" | "delete" | "deleteVersion" | "restore", boolean>;

export const noRights: Rights = { write: false, tag: false, delete: false, deleteVersion: false, restore: false };

/** Everything is offered until the cluster has said that it can only fail. */
export function useRights(bucket: string, prefix: string): Rights {
  const { data } = useQuery(`${bucket}/${prefix}`, (signal) =>
    get<Schema["FolderActions"]>(v1`/buckets/${bucket}/actions`, signal, { prefix }),
  );
  const has = (action: string) => data?.actions.includes(action) ?? !snapshotOf(bucket);
  return {
    write: has("s3:PutObject"),
    tag: has("s3:PutObjectTagging"),
    delete: has("s3:DeleteObject"),
    deleteVersion: has("s3:DeleteObjectVersion"),
    restore: has("ais:RollbackBucket"),
  };
}
