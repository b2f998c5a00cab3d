// Whatever the console reads, edits and writes back. A write needs the result of a read, and fails if that is out of date.
import { ApiError, unlessMissing } from "./errors";
import { warningsOf } from "./rest";
import { sendDocument } from "./s3";
import { call } from "./session";
import type { Parameters } from "./sigv4";
import type { Reply } from "./transport";

export interface Stored<T> {
  value: T;
  /** Writes to where the value came from, unless someone has changed it since. */
  write(
    method: "PUT" | "PATCH" | "DELETE",
    body?: string | object,
    headers?: Record<string, string>,
  ): Promise<{ warnings: string[] }>;
}

/** Someone else has changed what a write was based on. */
export class Conflict extends Error {}

/** The ETag of what does not exist. */
const none = '"none"';

function storedAt<T>(path: string, query: Parameters, value: T, etag: string | null | undefined, conflict: string): Stored<T> {
  async function write(method: string, body: string | object = "", extra = {}) {
    if (!etag) throw new Error("The node did not say which state it sent, so nothing was saved. Is it of an older release?");
    const headers = { ...extra, "if-match": etag };
    try {
      const reply = await (typeof body === "string" && body && !path.startsWith("/v1/")
        ? sendDocument(method, path, query, body, { headers })
        : call({ method, path, query, headers, body: typeof body === "object" ? JSON.stringify(body) : body || undefined }));
      return { warnings: warningsOf(reply.headers) };
    } catch (error) {
      throw isConflict(error) ? new Conflict(conflict) : error;
    }
  }
  return { value, write };
}

/** The REST API has other refusals with this status, which name no ETag. */
const isConflict = (error: unknown) =>
  error instanceof ApiError && error.status === 412 && (error.code === "PreconditionFailed" || error.hasETag);

const changed = "Someone else has changed this since you opened it, so nothing was saved. Cancel, and open it again.";

/** Reads a document of the S3 API. parse gets no reply if there is none. */
export async function readDocument<T>(path: string, query: Parameters, parse: (reply?: Reply) => T, signal?: AbortSignal) {
  const reply = await call({ method: "GET", path, query, signal }).catch(unlessMissing);
  // A proxy that compresses a reply weakens its ETag.
  return storedAt(path, query, parse(reply), reply ? reply.headers.get("etag")?.replace(/^W\//, "") : none, changed);
}

/** Takes a record of the REST API that was just read. */
export const storedRecord = <T extends { etag?: string }>(path: string, record: T) =>
  storedAt(path, {}, record, record.etag, changed);

/** The place of a record that must not exist yet. */
export const newRecord = (path: string) => storedAt(path, {}, undefined, none, "This name is already in use.");
