// The REST API under /v1.
import { hasStatus } from "./errors";
import { call } from "./session";
import { encode, type Parameters } from "./sigv4";
import type { Bucket, Schema } from "./types";

/** Builds a path below /v1 and encodes the inserted values: v1`/buckets/${name}`. */
export function v1(parts: TemplateStringsArray, ...values: string[]): string {
  return "/v1" + String.raw(parts, ...values.map(segment));
}

/** Encodes one segment of a path. A browser would resolve "." and "..", and so address something else. */
export function segment(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw new Error(`A browser cannot address the name “${name}”. Use the ais command for it.`);
  return encode(name);
}

export async function get<T>(path: string, signal?: AbortSignal, query?: Parameters): Promise<T> {
  return JSON.parse((await call({ method: "GET", path, query, signal })).text);
}

/** The browser joins repeated headers with commas, so warnings are told apart by how they begin. */
const nextWarning =
  /, (?=while node |without node |node \w+ is left |the tolerance |and \d+ more |the quota of |the rollback |lifecycle rule )/;

export const warningsOf = (headers: Headers) => headers.get("ais-warning")?.split(nextWarning) ?? [];

/** Reads what a change would do, with its warnings. */
export async function getPreview<T>(path: string, signal?: AbortSignal, query?: Parameters) {
  const reply = await call({ method: "GET", path, query, signal });
  return { data: JSON.parse(reply.text) as T, warnings: warningsOf(reply.headers) };
}

/** Sends a change. A string body is sent as it is. The warnings state what the change costs. */
export async function change<T = unknown>(method: string, path: string, body?: object | string, query?: Parameters) {
  const reply = await call({ method, path, query, body: typeof body === "object" ? JSON.stringify(body) : body });
  return {
    status: reply.status,
    data: (reply.text ? JSON.parse(reply.text) : undefined) as T,
    warnings: warningsOf(reply.headers),
  };
}

/** Lists the user's buckets. One who may not list all buckets still gets those that are theirs by name. */
export async function listBuckets(signal?: AbortSignal, mine?: true): Promise<Bucket[]> {
  const buckets: Bucket[] = [];
  try {
    let after: string | undefined;
    do {
      const page: Schema["BucketPage"] = await get(v1`/buckets`, signal, { after, mine });
      buckets.push(...page.buckets);
      after = page.next;
    } while (after);
  } catch (error) {
    if (mine || !hasStatus(error, 403)) throw error;
    return listBuckets(signal, true);
  }
  return buckets;
}
