// Reading, tagging and deleting objects.
import { sentence, type Size } from "../lib/format";
import { inParallel } from "../lib/pool";
import { ApiError, hasStatus, isTemporary } from "./errors";
import { get, v1 } from "./rest";
import { bucketPath, getXML, objectPath, resultOf, sendDocument } from "./s3";
import { call, liveSession } from "./session";
import { encode, presignedURL, type Parameters } from "./sigv4";
import { readDocument, type Stored } from "./stored";
import { now, type Reply } from "./transport";
import type { Bucket, Schema } from "./types";
import { element, leaf, textOf } from "./xml";

/** An object, or one of its versions. */
export interface ObjectRef {
  bucket: string;
  key: string;
  version?: string;
}

export type Tag = [name: string, value: string];

const pathOf = (ref: ObjectRef) => objectPath(ref.bucket, ref.key);

export const baseName = (key: string) => key.slice(key.lastIndexOf("/") + 1) || key;

export const listObjects = (bucket: string, query: Parameters, signal?: AbortSignal) =>
  get<Schema["ObjectPage"]>(v1`/buckets/${bucket}/objects`, signal, query);

/** Lists all keys below a prefix. */
export async function listKeys(bucket: string, prefix: string, signal: AbortSignal): Promise<string[]> {
  const keys: string[] = [];
  let after: string | undefined;
  do {
    const page = await listObjects(bucket, { prefix, after }, signal);
    keys.push(...page.objects.map(({ name }) => name));
    after = page.next;
  } while (after);
  return keys;
}

/** Adds up the objects below a prefix, and those of each folder there. */
export async function measureFolder(bucket: string, prefix: string, signal: AbortSignal) {
  const sizes = new Map<string, Schema["FolderSize"] & Size>();
  let after: string | undefined;
  do {
    const page: Schema["FolderSizes"] = await get(v1`/buckets/${bucket}/sizes`, signal, { prefix, after });
    const parts: (Schema["FolderSize"] & Size)[] = [page, ...page.folders];
    for (const more of parts) {
      const { objects = 0, bytes = 0, saved_bytes = 0 } = sizes.get(more.prefix) ?? {};
      sizes.set(more.prefix, {
        prefix: more.prefix,
        objects: objects + more.objects,
        bytes: bytes + more.bytes,
        saved_bytes: saved_bytes + (more.saved_bytes ?? 0),
      });
    }
    after = page.next;
  } while (after);
  return sizes;
}

export const headObject = async (ref: ObjectRef, signal?: AbortSignal) =>
  (await call({ method: "HEAD", path: pathOf(ref), query: { versionId: ref.version }, signal })).headers;

export async function readText(ref: ObjectRef, limit: number, signal: AbortSignal) {
  const headers = { range: `bytes=0-${limit - 1}` };
  return (await call({ method: "GET", path: pathOf(ref), query: { versionId: ref.version }, headers, signal })).text;
}

/** Returns a link for this browser. It is a download, unless it is given a type to be shown as. */
export async function privateLink(ref: ObjectRef, show?: { type: string; inline?: boolean }) {
  const query = {
    versionId: ref.version,
    "response-cache-control": "no-store",
    "response-content-encoding": show ? undefined : "identity", // or the browser would save a .gz file decoded
    "response-content-type": show?.type,
    "response-content-disposition": `${show?.inline ? "inline" : "attachment"}; filename*=UTF-8''${encode(baseName(ref.key))}`,
  };
  return presignedURL(pathOf(ref), query, 3600, (await liveSession()).temporary, now());
}

function tagsOf(reply?: Reply): Tag[] {
  if (!reply) throw new ApiError(404, "NoSuchKey", "The object does not exist.");
  return [...resultOf(reply).querySelectorAll("Tag")].map((tag) => [textOf(tag, "Key"), textOf(tag, "Value")]);
}

export const getTags = (ref: ObjectRef, signal?: AbortSignal) =>
  readDocument(pathOf(ref), { tagging: "", versionId: ref.version }, tagsOf, signal);

export function putTags(stored: Stored<Tag[]>, tags: Tag[]) {
  const set = tags.map(([name, value]) => element("Tag", leaf("Key", name), leaf("Value", value)));
  return stored.write("PUT", element("Tagging", element("TagSet", ...set)));
}

/** The bucket's versioning state, or undefined if the user may not read it. */
export const versioningOf = (bucket: string, signal?: AbortSignal) =>
  get<Bucket>(v1`/buckets/${bucket}`, signal).then(({ versioning }) => versioning, unlessRefused);

/** Turns a refusal into undefined. A failure that is worth a retry remains an error. */
export function unlessRefused(error: unknown): undefined {
  if (!(error instanceof ApiError) || isTemporary(error)) throw error;
}

/** Neither the object nor the version exists, or it is a delete marker. */
export const isAbsent = (error: unknown) => hasStatus(error, 404, 405);

/** Reports whether an object's ACL grants access to anyone but its owner. */
export async function hasGrants(ref: ObjectRef, signal: AbortSignal): Promise<boolean> {
  const acl = await getXML(pathOf(ref), { acl: "", versionId: ref.version }, signal);
  return [...acl.querySelectorAll("Grantee")].some((grantee) => textOf(grantee, "ID") !== textOf(acl, "Owner > ID"));
}

export const deleteObject = (ref: ObjectRef) => call({ method: "DELETE", path: pathOf(ref), query: { versionId: ref.version } });

/** Leaves out the keys that certainly have no object. A delete would report success for those too. */
export async function withoutMissing(bucket: string, keys: string[]): Promise<string[]> {
  const missing = new Set<string>();
  await inParallel(keys, 4, (key) => headObject({ bucket, key }).catch((error) => hasStatus(error, 404) && missing.add(key)));
  return keys.filter((key) => !missing.has(key));
}

/** Deletes up to 1,000 keys, and returns a sentence for each one that it could not delete. */
export async function deleteKeys(bucket: string, keys: string[]): Promise<string[]> {
  const failures: string[] = [];
  const fail = (key: string, reason: string) => failures.push(sentence(`“${key}” was not deleted: ${reason}`));
  const fitsXML = (key: string) => !/[\p{Cc}\ufffe\uffff]/u.test(key);
  const others = keys.filter((key) => !fitsXML(key));
  await inParallel(others, 4, (key) => deleteObject({ bucket, key }).catch((error) => fail(key, error.message)));
  const batch = keys.filter(fitsXML).map((key) => element("Object", leaf("Key", key)));
  if (batch.length === 0) return failures;
  const body = element("Delete", leaf("Quiet", true), ...batch);
  const result = resultOf(await sendDocument("POST", bucketPath(bucket), { delete: "" }, body));
  for (const failure of result.querySelectorAll("Error")) fail(textOf(failure, "Key"), textOf(failure, "Message"));
  return failures;
}
