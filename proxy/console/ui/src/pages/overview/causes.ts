// Groups the cluster's notes by what causes them.
import type { Cluster, ClusterNode, Device } from "../../api/types";
import { clock, plural } from "../../lib/format";
import { isDegraded, isUnreadable } from "../buckets/Tolerance";
import { isAlive } from "../nodes/NodeState";
import { adviceFor, isOneDiskNote, type Advice } from "./advice";
import { named } from "./Safety";

export interface Warning extends Advice {
  /** What the cluster will do by itself. */
  outlook?: string;
  /** The cluster's own notes. */
  notes: string[];
}

const ofAbsentNode = /and does not answer|its lease expired|released its lease|down for/;
const ofLostDisk = /is lost/;
const consequence =
  /survives the loss of|is partly unreadable: (no reachable|too few)|the map settles once|objects lack copies until|new objects cannot get all|in all, so an object has|missing or misplaced shards/;

const order = ["bad", "warn", "info"];

/** Returns the warnings, most urgent first. outAfterMs is the setting cluster.out_after. */
export function warningsOf(cluster: Cluster, offline: Device[], outAfterMs?: number): Warning[] {
  const outage = outageOf(cluster, outAfterMs);
  const groups = new Map<string, Warning>();
  for (const note of [...offline.map(({ name, offline }) => `device ${name} is offline: ${offline}`), ...cluster.notes]) {
    if (isOneDiskNote(note)) continue;
    if (outage?.explains(note)) {
      outage.notes.push(plain(note, cluster));
      continue;
    }
    const advice = adviceFor(note);
    const key = advice.cause + advice.page;
    groups.set(key, { ...advice, notes: [...new Set([...(groups.get(key)?.notes ?? []), plain(note, cluster)])] });
  }
  return [...(outage ? [outage] : []), ...groups.values()].sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone));
}

/** Uses the names that the other pages show. */
const plain = (note: string, { nodes }: Cluster) =>
  nodes
    .reduce((text, node) => text.replaceAll(`node ${node.id}`, `node ${node.addresses.public}`), note)
    .replaceAll("bucket block:", "device ")
    .replace(/^mountpath /, "disk ");

function absence(node: ClusterNode): string {
  const name = `node ${node.addresses.public}`;
  if (node.state === "maintenance") return `${name} is in maintenance`;
  if (node.state !== "down" && node.state !== "out") return `${name} does not answer`;
  return node.seen ? `${name} has been down since ${clock(node.seen)}` : `${name} is down`;
}

/** One warning for all absent nodes and failed disks, and for what follows from them. */
function outageOf(cluster: Cluster, outAfterMs?: number): (Warning & { explains: (note: string) => boolean }) | undefined {
  const absent = cluster.nodes.filter((node) => !isAlive(node) && !(node.state === "decommission" && node.started));
  const lost = cluster.nodes.flatMap((node) =>
    node.mountpaths
      .filter(({ state }) => state === "lost")
      .map(({ path }) => `disk ${path} of node ${node.addresses.public} has failed`),
  );
  if (absent.length + lost.length === 0) return;
  const causes = [
    ...(absent.length > 3 ? [`${absent.length} nodes are out of service`] : absent.map(absence)),
    ...(lost.length > 3 ? [`${plural(lost.length, "disk")} have failed`] : lost),
  ].join(", and ");
  const targets = absent.filter(({ roles }) => roles.includes("target"));
  const holdsData = targets.length + lost.length > 0;
  const [tone, effect] = (holdsData && effectOf(cluster)) || [lost.length > 0 ? "bad" : "warn"];
  const steps = [
    absent.some(({ state }) => state !== "maintenance") && adviceFor("and does not answer").step,
    absent.some(({ state }) => state === "maintenance") && "End the maintenance when the work is done.",
    lost.length > 0 && adviceFor("is lost").step,
  ];
  return {
    tone,
    cause: effect ? `${effect}, because ${causes}` : causes,
    outlook: outlookOf(cluster, targets, outAfterMs),
    step: steps.filter(Boolean).join(" "),
    page: "nodes",
    notes: [],
    explains: (note) =>
      ofAbsentNode.test(note) ||
      ofLostDisk.test(note) ||
      (note.startsWith("the link from") && absent.some(({ id }) => note.includes(`(node ${id}) is broken`))) ||
      (holdsData && (consequence.test(note) || (!!effect && /more like these/.test(note)))),
  };
}

function effectOf({ buckets = [] }: Cluster): [Advice["tone"], string] | undefined {
  const unreadable = buckets.filter(({ tolerance }) => isUnreadable(tolerance));
  if (unreadable.length > 0) return ["bad", `${named(unreadable)} cannot be read in full`];
  const degraded = buckets.filter(({ tolerance }) => isDegraded(tolerance));
  const bare = degraded.filter(({ tolerance }) => tolerance.disks === 0);
  const have = (rows: typeof buckets) => `${named(rows)} ${rows.length === 1 ? "has" : "have"}`;
  if (bare.length > 0) return ["warn", `${have(bare)} no redundancy left`];
  if (degraded.length > 0) return ["warn", `${have(degraded)} less redundancy than configured`];
}

function outlookOf({ nodes, notes, primary }: Cluster, absent: ClusterNode[], outAfterMs?: number): string | undefined {
  const seen = absent.flatMap((node) => (node.state === "down" && node.seen ? Date.parse(node.seen) : []));
  const held = !primary || notes.some((note) => /no target is marked out|rebalance\.enabled is false/.test(note));
  const others = nodes.filter((node) => isAlive(node) && node.roles.includes("target"));
  if (seen.length === 0 || held || others.length < 2 || !outAfterMs) return;
  return `Unless ${seen.length === 1 ? "the node returns, its" : "the nodes return, their"} data is copied to the other nodes from about ${clock(Math.min(...seen) + outAfterMs)}.`;
}
