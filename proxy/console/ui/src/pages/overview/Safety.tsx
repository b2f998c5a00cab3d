import { ShieldAlert, ShieldCheck, ShieldQuestionMark, ShieldX } from "lucide-preact";
import type { Cluster, Schema } from "../../api/types";
import { plural } from "../../lib/format";
import type { Tone } from "../../ui/Status";
import { isUnreadable } from "../buckets/Tolerance";

const icons = { good: ShieldCheck, info: ShieldCheck, plain: ShieldQuestionMark, warn: ShieldAlert, bad: ShieldX };

export const tones: Record<Schema["Health"]["severity"], Tone> = { ok: "good", info: "info", warning: "warn", critical: "bad" };

/** Shows the cluster's verdict, and how many failures it can take. With stale, the last request for the status has failed. */
export function Safety({ cluster, stale }: { cluster: Cluster; stale: boolean }) {
  const health = stale ? undefined : cluster.health;
  const tone = health ? tones[health.severity] : "plain";
  const Icon = icons[tone];
  const withheld = health && health.severity !== "ok" && health.notes.length === 0 && !cluster.buckets;
  return (
    <section class={`card safety ${tone}`} aria-label="Data safety">
      <span class="safety-icon">
        <Icon size={28} />
      </span>
      <div class="grow" role="status">
        <h2>{health?.summary ?? "The current state is unknown"}</h2>
        {stale && <p class="muted">The figures below are from the last successful update.</p>}
        {withheld && <p class="muted">An administrator can see the details.</p>}
      </div>
      {health && health.severity !== "info" && <Margin all={(cluster.buckets ?? []).map((row) => row.tolerance)} />}
    </section>
  );
}

function Margin({ all }: { all: Schema["Tolerance"][] }) {
  if (all.length === 0 || all.some((t) => t.unknown || isUnreadable(t))) return null;
  const disks = Math.min(...all.map((t) => t.disks));
  const zones = all.flatMap((t) => t.zones ?? []);
  if (disks === 0)
    return (
      <p class="margin">
        <span class="muted small">The weakest bucket survives</span> <strong>No further failure</strong>
      </p>
    );
  return (
    <p class="margin">
      <span class="muted small">Every bucket survives the loss of</span>{" "}
      <strong>
        {zones.length > 0 && `${plural(Math.min(...zones), "zone")}, `}
        {plural(Math.min(...all.map((t) => t.nodes)), "node")} <span class="muted">or</span> {plural(disks, "disk")}
      </strong>
    </p>
  );
}
