// What a bucket's policy lets anyone download.
import { change, get, v1 } from "./rest";
import type { Schema } from "./types";

export type PublicAccess = Schema["PublicAccess"];

const pathOf = (bucket: string) => v1`/buckets/${bucket}/public`;

/** It fails for a user who may not read the policy. */
export const getPublicAccess = (bucket: string, signal: AbortSignal) => get<PublicAccess>(pathOf(bucket), signal);

export const makePublic = (bucket: string, prefix: string, list: boolean) =>
  change("PUT", pathOf(bucket), { prefix, public: true, list });

/** It closes the prefix and all below it. The reply's `remaining` says what still opens them. */
export const makePrivate = (bucket: string, prefix: string) =>
  change<PublicAccess>("PUT", pathOf(bucket), { prefix, public: false });

/** Whether anyone can download all that begins with a prefix. */
export const isPublic = (access: PublicAccess, start: string) => access.prefixes.some(({ prefix }) => start.startsWith(prefix));

/** The public prefixes that begin with another. */
export const publicBelow = (access: PublicAccess, start: string) =>
  access.prefixes.map(({ prefix }) => prefix).filter((prefix) => prefix.startsWith(start));
