import { md5 } from "@noble/hashes/legacy.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import { hasStatus } from "./errors";
import { multipart, partSize, retrying } from "./multipart";
import { headObject, unlessRefused, type ObjectRef } from "./objects";
import { base64, objectPath } from "./s3";
import { call } from "./session";
import type { Parameters } from "./sigv4";
import type { Bucket } from "./types";

const partBytes = 16 * 1024 ** 2;
const hashBytes = 1024 ** 2;

/** Hashes in small steps, so that the page stays responsive. */
async function checksum(blob: Blob, signal: AbortSignal): Promise<Uint8Array> {
  const hash = md5.create();
  for (let at = 0; at < blob.size; at += hashBytes) {
    signal.throwIfAborted();
    hash.update(new Uint8Array(await blob.slice(at, at + hashBytes).arrayBuffer()));
  }
  return hash.digest();
}

/** An upload was not made, because it would replace an object. */
export class KeyExists extends Error {
  constructor() {
    super("An object with this name exists.");
  }
}

/** Stores a file, unless that destroys an object. Without a versioning state, it assumes that versioning is off. */
export async function uploadSafely(
  object: ObjectRef,
  file: Blob,
  versioning: Bucket["versioning"] | undefined,
  signal: AbortSignal,
  onProgress?: (sent: number) => void,
) {
  if (versioning === "enabled") return uploadFile(object, file, signal, onProgress);
  const head = (version?: string) => retrying(signal, () => headObject({ ...object, version }, signal).catch(unlessRefused));
  // Asking first saves the transfer, and finds a null version that is not the current one. The condition covers a concurrent writer.
  if (await head(versioning === "suspended" ? "null" : undefined)) throw new KeyExists();
  try {
    await uploadFile(object, file, signal, onProgress, { "if-none-match": "*" });
  } catch (error) {
    if (!hasStatus(error, 412)) throw error;
    // A repeated request finds the object that its first attempt stored.
    const stored = file.size <= partBytes && (await head())?.get("etag") === `"${bytesToHex(await checksum(file, signal))}"`;
    if (!stored) throw new KeyExists();
  }
}

/** Stores a file, in parts if it is large. onProgress receives the number of bytes sent. */
export async function uploadFile(
  { bucket, key }: ObjectRef,
  file: Blob,
  signal: AbortSignal,
  onProgress?: (sent: number) => void,
  conditions: Record<string, string> = {},
) {
  const path = objectPath(bucket, key);
  const attributes = { "content-type": file.type || "application/octet-stream" };
  const sentFrom = new Map<number, number>();
  let total = 0;

  async function put(query: Parameters, start: number, end: number, extra = {}) {
    const body = file.slice(start, end);
    const headers = { ...extra, "content-md5": base64(await checksum(body, signal)) };
    const report = (sent: number) => {
      total += sent - (sentFrom.get(start) ?? 0);
      sentFrom.set(start, sent);
      onProgress?.(total);
    };
    return (await call({ method: "PUT", path, query, headers, body, signal, onProgress: report })).headers.get("etag") ?? "";
  }

  if (file.size <= partBytes) await retrying(signal, () => put({}, 0, file.size, { ...attributes, ...conditions }));
  else await multipart(path, attributes, file.size, partSize(file.size, partBytes), signal, put, conditions);
}
