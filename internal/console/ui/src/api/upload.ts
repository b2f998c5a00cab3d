import { md5 } from "@noble/hashes/legacy.js";
import { multipart, partSize, retrying } from "./multipart";
import { base64, objectPath } from "./s3";
import { call } from "./session";
import type { Parameters } from "./sigv4";

const partBytes = 16 * 1024 ** 2;
const hashBytes = 1024 ** 2;

/** Hashes in small steps, so that the page stays responsive. */
async function checksum(blob: Blob, signal: AbortSignal): Promise<string> {
  const hash = md5.create();
  for (let at = 0; at < blob.size; at += hashBytes) {
    signal.throwIfAborted();
    hash.update(new Uint8Array(await blob.slice(at, at + hashBytes).arrayBuffer()));
  }
  return base64(hash.digest());
}

/** Stores a file, in parts if it is large. onProgress receives the number of bytes sent. */
export async function uploadFile(
  bucket: string,
  key: string,
  file: Blob,
  signal: AbortSignal,
  onProgress?: (sent: number) => void,
) {
  const path = objectPath(bucket, key);
  const attributes = { "content-type": file.type || "application/octet-stream" };
  const sentFrom = new Map<number, number>();
  let total = 0;

  async function put(query: Parameters, start: number, end: number, extra = {}) {
    const body = file.slice(start, end);
    const headers = { ...extra, "content-md5": await checksum(body, signal) };
    const report = (sent: number) => {
      total += sent - (sentFrom.get(start) ?? 0);
      sentFrom.set(start, sent);
      onProgress?.(total);
    };
    return (await call({ method: "PUT", path, query, headers, body, signal, onProgress: report })).headers.get("etag") ?? "";
  }

  if (file.size <= partBytes) await retrying(signal, () => put({}, 0, file.size, attributes));
  else await multipart(path, attributes, file.size, partSize(file.size, partBytes), signal, put);
}
