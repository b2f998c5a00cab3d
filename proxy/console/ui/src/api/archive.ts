// Objects whose data is in a bucket's archive.
import type { ObjectRef } from "./objects";
import { change, get, v1 } from "./rest";
import type { Schema } from "./types";

export type Stub = Pick<Schema["ArchivedObject"], "state" | "error">;

const pathOf = (ref: ObjectRef) => v1`/archive/${ref.bucket}/${ref.key}`;

/** Returns the state of an object that must be restored before it can be read. The headers are those of a HEAD. */
export async function stubOf(ref: ObjectRef, headers: Headers, signal?: AbortSignal): Promise<Stub | undefined> {
  if (!/^(GLACIER|DEEP_ARCHIVE)$/.test(headers.get("x-amz-storage-class") ?? "")) return;
  // A restored object keeps its class, and the headers do not report a failed restore.
  const stub = await get<Stub>(pathOf(ref), signal, { version: ref.version, redirect: false });
  return ["released", "restoring", "failed"].includes(stub.state) ? stub : undefined;
}

export const restoreArchived = (ref: ObjectRef, days: number) =>
  change("PUT", pathOf(ref), undefined, { step: "restore", days, version: ref.version, redirect: false });
