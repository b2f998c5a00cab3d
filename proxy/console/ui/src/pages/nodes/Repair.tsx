import type { Cluster } from "../../api/types";
import { bytes, duration, plural } from "../../lib/format";
import { Card } from "../../ui/Layout";

/** The replicas and shards that the whole cluster has yet to restore or move. */
export function Repair({ cluster: { repair } }: { cluster: Cluster }) {
  if (!repair || repair.done) return null;
  const slots = plural(repair.backfill_slots + repair.resilver_slots, "slot");
  const shards = plural(repair.missing_shards + repair.moving_shards, "shard");
  return (
    <Card title="Repair" about="All data that has yet to be restored or moved">
      {repair.silent ? (
        <p>Unknown, with no answer from {plural(repair.silent.length, "node")}.</p>
      ) : (
        <p>
          <strong>{bytes(repair.bytes)} left</strong> in {slots} and {shards}
          {!!repair.bytes_per_second && ` · ${bytes(repair.bytes_per_second)}/s`}
          {!!repair.remaining_seconds && ` · about ${duration(repair.remaining_seconds)}`}
        </p>
      )}
    </Card>
  );
}
