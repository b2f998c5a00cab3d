// Copying, renaming and restoring objects. The cluster moves the bytes.
import { hasStatus } from "./errors";
import { multipart, partSize, retrying } from "./multipart";
import { getTags, headObject, isAbsent, unlessRefused, type ObjectRef } from "./objects";
import { objectPath, resultOf } from "./s3";
import { call } from "./session";
import { encode } from "./sigv4";
import type { Bucket } from "./types";
import { KeyExists } from "./upload";
import { textOf } from "./xml";

/** Undefined if the user may not read it. */
type Versioning = Bucket["versioning"] | undefined;

const copyBytesMax = 5 * 1024 ** 3;
const attribute = /^(content-(type|encoding|language|disposition)|expires|cache-control|x-amz-meta-.*)$/;
const encryption = /^x-amz-server-side-encryption(-aws-kms-key-id)?$/;

/** Copies the object that a HEAD returned, with its metadata, tags and encryption. The copy has a private ACL. */
async function copy(from: ObjectRef, stored: Headers, to: ObjectRef, signal: AbortSignal, conditions = {}) {
  const path = objectPath(to.bucket, to.key);
  const size = Number(stored.get("content-length"));
  const source = {
    "x-amz-copy-source": objectPath(from.bucket, from.key) + (from.version ? `?versionId=${encode(from.version)}` : ""),
    "x-amz-copy-source-if-match": stored.get("etag")!,
  };
  const matching = (pattern: RegExp) => Object.fromEntries([...stored].filter(([name]) => pattern.test(name)));
  if (size <= copyBytesMax) {
    // It is not interrupted: without the reply, the outcome would be unknown.
    resultOf(await call({ method: "PUT", path, headers: { ...source, ...matching(encryption), ...conditions } }));
    return;
  }
  const headers = { ...matching(attribute), ...matching(encryption) };
  const tags = (await getTags(from, signal)).value;
  if (tags.length > 0) headers["x-amz-tagging"] = tags.map((tag) => tag.map(encode).join("=")).join("&");
  const copyPart: Parameters<typeof multipart>[5] = async (query, start, end) => {
    const range = { "x-amz-copy-source-range": `bytes=${start}-${end - 1}` };
    return textOf(resultOf(await call({ method: "PUT", path, query, headers: { ...source, ...range }, signal })), "ETag");
  };
  await multipart(path, headers, size, partSize(size, 1024 ** 3), signal, copyPart, conditions);
}

/** Copies a version onto its own key, which makes it the current one. */
export const restoreVersion = async (ref: Required<ObjectRef>, signal: AbortSignal) =>
  copy(ref, await headObject(ref, signal), ref, signal);

const head = (ref: ObjectRef, signal: AbortSignal) => retrying(signal, () => headObject(ref, signal));

/** Copies an object to a key that has none, or throws KeyExists. It returns the headers of what it copied. */
export async function copyObject(from: ObjectRef, to: ObjectRef, versioning: Versioning, signal: AbortSignal) {
  const stored = await head(from, signal);
  // While versioning is suspended, a write replaces the null version, also one behind a delete marker.
  const hidden = versioning !== "off" && versioning !== "enabled";
  if (hidden && (await head({ ...to, version: "null" }, signal).catch(unlessRefused))) throw new KeyExists();
  try {
    await copy(from, stored, to, signal, { "if-none-match": "*" });
  } catch (error) {
    if (!hasStatus(error, 412)) throw error;
    if (await head(to, signal).catch(unlessRefused)) throw new KeyExists();
    throw new Error("It was changed during the copy. Try again.", { cause: error });
  }
  return stored;
}

/** Copies an object, and then deletes it unless it has changed. A failure can leave both keys, but never neither. */
export async function renameObject(from: ObjectRef, to: ObjectRef, versioning: Versioning, signal: AbortSignal) {
  if (versioning !== "off" && versioning !== "enabled" && (await mayHideNullVersion(from, signal)))
    throw new Error("Unless versioning is enabled, deleting the old name may destroy an older version. Copy it instead.");
  const stored = await copyObject(from, to, versioning, signal);
  const unchanged = { "if-match": stored.get("etag")!, "x-amz-if-match-last-modified-time": stored.get("last-modified")! };
  try {
    await call({ method: "DELETE", path: objectPath(from.bucket, from.key), headers: unchanged });
  } catch (error) {
    if (hasStatus(error, 404)) return;
    const reason = hasStatus(error, 412) ? "It was changed during the copy." : (error as Error).message;
    throw new Error(`It was copied to “${to.key}”, but the old name may remain: ${reason}`, { cause: error });
  }
}

/** Reports whether a key may have a null version that is not its current one. */
async function mayHideNullVersion(ref: ObjectRef, signal: AbortSignal): Promise<boolean> {
  if (((await head(ref, signal)).get("x-amz-version-id") ?? "null") === "null") return false;
  return head({ ...ref, version: "null" }, signal).then(
    () => true,
    (error) => !isAbsent(error),
  );
}
