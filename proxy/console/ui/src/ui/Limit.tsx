import type { Schema } from "../api/types";
import { bytes, plural } from "../lib/format";
import { fullness, Meter } from "./Status";

type Quota = Pick<Schema["User"], "quota_bytes" | "quota_objects" | "usage">;

const objects = (n: number) => plural(n, "object");

/** The limits of a user's quota in words, or "" if there are none. */
export const describeQuota = (quota: Quota) =>
  [quota.quota_bytes && bytes(quota.quota_bytes), quota.quota_objects && objects(quota.quota_objects)].filter(Boolean).join(", ");

export function Limit({ used, limit, format }: { used: number; limit?: number; format: (n: number) => string }) {
  if (!limit) return <>No limit</>;
  return (
    <div class="progress">
      {format(used)} of {format(limit)}
      <Meter label="Quota in use" share={used / limit} tone={fullness(used / limit)} />
    </div>
  );
}

/** How much of a user's quota their buckets take together. */
export function UserQuota({ of: user }: { of: Quota }) {
  if (!user.usage) return <>{describeQuota(user) || "No limit"}</>;
  return (
    <div class="stack">
      {!!user.quota_bytes && <Limit used={user.usage.bytes} limit={user.quota_bytes} format={bytes} />}
      {!!user.quota_objects && <Limit used={user.usage.objects} limit={user.quota_objects} format={objects} />}
    </div>
  );
}
