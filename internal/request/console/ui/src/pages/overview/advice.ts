import type { Tone } from "../../ui/Status";

export interface Advice {
  tone: Tone;
  step: string;
  /** The page on which to take the step. */
  page?: string;
}

// The phrases are those of the status notes in docs/guides/recover.md. A test checks that none is missing.
// The first row with a phrase that the note contains applies.
const rows: [phrases: string[], tone: Tone, step: string, page?: string][] = [
  [[" is offline: "], "bad", "Run “ais block accept-loss”, and then check the device's file system.", "devices"],
  [
    ["no primary answers"],
    "bad",
    "An election takes a few seconds. If this stays, start enough proxies to form a majority.",
    "nodes",
  ],
  [
    ["is partly unreadable"],
    "bad",
    "Bring the missing nodes or disks back. If they are gone for good, run “ais cluster forget”.",
    "nodes",
  ],
  [["no intact copy is left"], "bad", "Upload these objects again from a backup, or delete them.", "nodes"],
  [["is lost"], "bad", "Enable the disk if it works again. Otherwise attach a replacement.", "nodes"],
  [["it is full"], "bad", "Attach a disk, add a node, or delete data and start a vacuum job.", "nodes"],
  [["waiting for space"], "warn", "Delete data or attach a disk. The work then continues by itself.", "nodes"],
  [
    ["no target is marked out"],
    "bad",
    "Check the network. Bring the targets back, or decommission those that are gone.",
    "nodes",
  ],
  [["marked down one lease period later"], "warn", "Check the node's log and the disk of its control state.", "nodes"],
  [["failed too often"], "warn", "Find the cause of the failures in the node's log.", "nodes"],
  [["stays down while other nodes report"], "warn", "Check the network between the targets.", "nodes"],
  [
    ["and does not answer", "its lease expired", "released its lease", "down for"],
    "warn",
    "Start the node or check its network. If it is gone for good, replace it.",
    "nodes",
  ],
  [["has map version"], "info", "The node normally catches up within seconds. If it does not, check its disk and cluster port."],
  [
    ["leases from an earlier primary", "failure detection is paused"],
    "info",
    "No action is needed. A new primary waits before it marks nodes down.",
  ],
  [["is the only voter"], "warn", "Run at least three proxies."],
  [["different versions of ais"], "info", "Finish upgrading the remaining nodes.", "nodes"],
  [["could not be moved"], "warn", "Read the cause in the resilver job.", "jobs"],
  [["not yet in sync on another disk"], "warn", "Wait for the backfill, or bring the disk back.", "nodes"],
  [
    ["still to move", "waiting for a backfill", "is running", "missing or misplaced shards"],
    "info",
    "No action is needed. Keep the nodes running until the data has moved.",
    "nodes",
  ],
  [["was stopped"], "warn", "Start a rebalance job to resume it.", "jobs"],
  [["rebalance.enabled is false"], "warn", "Set rebalance.enabled to true, or start a rebalance job.", "settings"],
  [
    ["the map settles once", "only new objects get further copies", "new objects cannot get all copies"],
    "warn",
    "Bring the absent targets back, or end their maintenance.",
    "nodes",
  ],
  [
    ["no map has settled yet in generation"],
    "warn",
    "Bring the other targets back or forget them, and wait for the rebalance.",
    "nodes",
  ],
  [["in all, so an object has", "several disks of one node"], "warn", "Add nodes or disks.", "nodes"],
  [
    ["survives the loss of"],
    "warn",
    "Bring back what is missing and let running jobs finish. If the cluster is too small, add nodes or change the policy.",
    "buckets",
  ],
  [
    ["the replication of bucket"],
    "warn",
    "Read the cause in the bucket's settings. Once it is removed, replication catches up.",
    "buckets",
  ],
  [["is over quota"], "warn", "Delete objects or old versions, or raise the quota.", "buckets"],
  [["is doubtful"], "warn", "Replace the policy or rule with a corrected one."],
  [["more like these", "more doubtful rule"], "info", "Deal with the warnings above to see the rest.", "buckets"],
];

export function adviceFor(note: string): Advice {
  const row = rows.find(([phrases]) => phrases.some((phrase) => note.includes(phrase)));
  if (!row)
    return { tone: "info", step: "Check the nodes and running jobs. “ais show cluster” gives the details.", page: "nodes" };
  return { tone: row[1], step: row[2], page: row[3] === "buckets" && note.startsWith("bucket block:") ? "devices" : row[3] };
}
