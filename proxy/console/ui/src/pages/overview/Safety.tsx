import { ShieldAlert, ShieldCheck, ShieldQuestionMark, ShieldX } from "lucide-preact";
import { deviceOf } from "../../api/devices";
import type { Cluster, Device } from "../../api/types";
import { plural, sentence } from "../../lib/format";
import type { Tone } from "../../ui/Status";
import { isDegraded, isUnreadable } from "../buckets/Tolerance";
import { withAddresses } from "../nodes/names";
import { isAlive } from "../nodes/NodeState";
import { isOneDiskNote } from "./advice";

const icons = { good: ShieldCheck, info: ShieldCheck, plain: ShieldQuestionMark, warn: ShieldAlert, bad: ShieldX };

const failingNote = "requests keep failing: ";

interface Props {
  cluster: Cluster;
  /** The last request for the status failed. */
  stale: boolean;
  /** There are no buckets and no devices. */
  empty: boolean;
  offline: Device[];
}

/** Answers the first question: is the data safe, and how many failures can it take? */
export function Safety(props: Props) {
  const rows = props.cluster.buckets ?? [];
  const spare = Math.min(...rows.map((row) => row.tolerance.disks));
  const zones = rows.flatMap((row) => row.tolerance.zones ?? []);
  const [tone, title, detail] = verdict(props);
  const Icon = icons[tone];
  return (
    <section class={`card safety ${tone}`} aria-label="Data safety">
      <span class="safety-icon">
        <Icon size={28} />
      </span>
      <div class="grow" role="status">
        <h2>{title}</h2>
        <p class="muted">{detail}</p>
      </div>
      {rows.length > 0 && !props.stale && spare === 0 && tone !== "info" && (
        <p class="margin">
          <span class="muted small">The weakest bucket survives</span> <strong>No further failure</strong>
        </p>
      )}
      {rows.length > 0 && !props.stale && spare > 0 && (
        <p class="margin">
          <span class="muted small">Every bucket survives the loss of</span>{" "}
          <strong>
            {zones.length > 0 && `${plural(Math.min(...zones), "zone")}, `}
            {plural(Math.min(...rows.map((row) => row.tolerance.nodes)), "node")} <span class="muted">or</span>{" "}
            {plural(spare, "disk")}
          </strong>
        </p>
      )}
    </section>
  );
}

function describe(buckets: string[], devices: string[]): string {
  if (buckets.length + devices.length === 1) return buckets.length ? `Bucket ${buckets[0]}` : `Device ${devices[0]}`;
  return [buckets.length && plural(buckets.length, "bucket"), devices.length && plural(devices.length, "device")]
    .filter(Boolean)
    .join(" and ");
}

/** Names rows of the cluster's status, which has a hidden bucket for each device. */
export function named(rows: { bucket: string }[]): string {
  const names = rows.map(({ bucket }) => bucket);
  return describe(
    names.filter((name) => !deviceOf(name)),
    names.flatMap((name) => deviceOf(name) ?? []),
  );
}

/** Explains a degraded state that no bucket's figures account for. An ordinary user does not get those figures. */
function causeOf({ nodes, buckets }: Cluster): string {
  if (!nodes.every(isAlive)) return "A node is out of service.";
  if (nodes.some((node) => node.mountpaths.some((disk) => disk.state !== "enabled"))) return "A disk is out of service.";
  if (buckets?.length) return "All nodes are serving. The warnings below give the cause.";
  return "All nodes are serving, but a bucket or device has less redundancy than its policy promises, or a disk is full. An administrator can see which.";
}

function verdict({ cluster, stale, empty, offline }: Props): [Tone, string, string] {
  const rows = cluster.buckets ?? [];
  const unreadable = rows.filter((row) => isUnreadable(row.tolerance));
  const degraded = rows.filter((row) => isDegraded(row.tolerance));
  const unprotected = rows.filter((row) => row.tolerance.disks === 0);

  if (stale) return ["plain", "The current state is unknown", "The figures below are from the last successful update."];
  if (unreadable.length)
    return [
      "bad",
      "Some data is unreadable",
      `${named(unreadable)} cannot be read in full until the missing nodes or disks return.`,
    ];
  if (!cluster.primary)
    return ["bad", "The cluster has no primary", "It accepts no changes, and stops serving objects when the leases expire."];
  if (offline.length)
    return [
      "bad",
      "Some data is offline",
      `${describe(
        [],
        offline.map(({ name }) => name),
      )} may have lost data.`,
    ];
  const failing = cluster.notes.find((note) => note.startsWith(failingNote));
  if (failing)
    return ["warn", "Requests keep failing", sentence(withAddresses(failing.slice(failingNote.length), cluster.nodes))];
  if (degraded.length)
    return ["warn", "Redundancy is reduced", `All data is readable. ${named(degraded)} can take fewer failures than configured.`];
  if (cluster.state === "ok" && !empty && cluster.notes.some(isOneDiskNote))
    return ["info", "Your data is on one disk", "Keep a backup. A second disk or node adds a copy of every object."];
  if (unprotected.length)
    return ["warn", "Some data has no redundancy", `${named(unprotected)} would lose data if one disk failed.`];
  if (cluster.state !== "ok") return ["warn", "The cluster needs attention", causeOf(cluster)];
  if (empty) return ["good", "The cluster is ready", "Create a bucket to start storing data."];
  if (rows.length === 0)
    return ["info", "The cluster is serving", "Failure tolerance is shown to administrators, once all nodes can report it."];
  return ["good", "Your data is safe", "Every bucket has the full redundancy of its policy."];
}
