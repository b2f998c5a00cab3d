// The cluster reads sizes and periods, so that they mean the same as in the CLI.
import { get, v1 } from "./rest";
import type { Schema } from "./types";

/** Returns the bytes of a size such as "1.5 GiB", and 0 for an empty text. */
export async function parseBytes(size: string) {
  if (Number(size) > 0) throw new Error(`Give the size a unit, such as ${size} GiB.`);
  return size ? (await get<Schema["Parsed"]>(v1`/parse`, undefined, { size })).bytes : 0;
}

/** Fails if no bucket can have this name. */
export const checkBucketName = (bucket: string) => get(v1`/parse`, undefined, { bucket });

export const parseSeconds = async (period: string, signal?: AbortSignal) =>
  period ? (await get<Schema["Parsed"]>(v1`/parse`, signal, { period })).seconds : 0;
