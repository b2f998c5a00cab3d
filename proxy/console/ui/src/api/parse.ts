// The cluster reads sizes and periods, so that they mean the same as in the CLI.
import { get, v1 } from "./rest";
import type { Schema } from "./types";

/** Returns the bytes of a size such as "1.5 GiB", and 0 for an empty text. */
export const parseBytes = async (size: string) =>
  size ? (await get<Schema["Parsed"]>(v1`/parse`, undefined, { size })).bytes : 0;

export const parseSeconds = async (period: string, signal?: AbortSignal) =>
  period ? (await get<Schema["Parsed"]>(v1`/parse`, signal, { period })).seconds : 0;
