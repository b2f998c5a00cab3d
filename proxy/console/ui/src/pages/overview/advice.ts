import type { Tone } from "../../ui/Status";

export interface Advice {
  tone: Tone;
  /** What is wrong, in plain words. */
  cause: string;
  step: string;
  /** The page on which to take the step. */
  page?: string;
}

// The phrases are those of the status notes in docs/reference/status.md. A test checks that none is missing.
// The first row with a phrase that the note contains applies.
const rows: [phrases: string[], tone: Tone, cause: string, step: string, page?: string][] = [
  [
    ["it was restored from a copy that lacks"],
    "bad",
    "A disk was restored from an incomplete backup",
    "Restore another backup, or accept the loss with the command in the note.",
    "nodes",
  ],
  [
    ["had newer records than the restored control state"],
    "bad",
    "Some buckets may hold objects of other buckets, or lack writes",
    "Check the buckets in the note, and then remove the file that it names.",
    "buckets",
  ],
  [
    ["writes to remotes are suspended"],
    "warn",
    "Writes to remotes are suspended, as after a restore",
    "Bucket events wait too. Once the original no longer runs, set remote.read_only to false.",
  ],
  [
    ["expects a write every"],
    "warn",
    "A bucket has had no write for too long",
    "Check the program that writes to the bucket.",
    "buckets",
  ],
  [["are not replicated"], "info", "Some buckets are not replicated", "Replicate those that have no other backup.", "buckets"],
  [
    ["encrypted objects gain nothing"],
    "info",
    "Compression has no effect on an encrypted bucket",
    "Turn off compression or default encryption.",
    "buckets",
  ],
  [
    ["rebuilding its index", "its index rebuild waits", "is not marked out while its index rebuild"],
    "warn",
    "A disk is rebuilding its index",
    "Wait: it returns by itself. A restart of its node begins the rebuild again.",
    "nodes",
  ],
  [
    ["its index rebuild has stalled"],
    "bad",
    "A disk makes no progress in rebuilding its index",
    "Check the disk, and replace it if it is failing.",
    "nodes",
  ],
  [
    ["its store cannot open yet"],
    "warn",
    "A disk waits for free space or for other nodes",
    "Free space on the disk, or bring back the nodes that are down.",
    "nodes",
  ],
  [
    ["events for", "events fail for"],
    "warn",
    "Events cannot be delivered to a webhook or broker",
    "Start the receiver, or correct its address or password. The waiting events are then sent.",
  ],
  [["requests keep failing"], "warn", "Clients are getting errors", "Find the nodes and errors on the page Top.", "top"],
  [
    [" is offline: "],
    "bad",
    "A block device is offline, and may have lost data",
    "Run “ais block accept-loss”, and then check the device's file system.",
    "devices",
  ],
  [
    ["have not joined"],
    "bad",
    "Some nodes of the new cluster have not joined",
    "Open the cluster port between all nodes, and read the logs of the missing ones.",
    "nodes",
  ],
  [
    ["the link from", "is set aside", "cannot exchange data", "some data needs it"],
    "warn",
    "A link between nodes is broken or slow",
    "Check the cables, firewalls and MTU of the hosts that the notes name.",
    "nodes",
  ],
  [
    ["no primary answers"],
    "bad",
    "The cluster has no primary, so it accepts no changes",
    "An election takes a few seconds. If this stays, start enough proxies to form a majority.",
    "nodes",
  ],
  [
    ["is partly unreadable"],
    "bad",
    "Some data cannot be read",
    "Bring the missing nodes or disks back. If they are gone for good, run “ais cluster forget”.",
    "nodes",
  ],
  [
    ["no intact copy is left"],
    "bad",
    "Some objects are damaged on all their disks",
    "Upload these objects again from a backup, or delete them.",
    "nodes",
  ],
  [
    ["check its time synchronization"],
    "warn",
    "A node's clock is wrong",
    "Correct the clock. The node needs no restart.",
    "nodes",
  ],
  [["is lost"], "bad", "A disk has failed", "Enable the disk if it works again. Otherwise attach a replacement.", "nodes"],
  [
    ["has no main disk in service"],
    "warn",
    "A node keeps its indexes on capacity disks, which slows requests",
    "Attach a disk to the node's main pool, or enable the old one.",
    "nodes",
  ],
  [
    ["too few capacity disks"],
    "warn",
    "New objects get a narrower code, or stay replicated",
    "Attach a disk to the capacity pool, or give the bucket a smaller code.",
    "nodes",
  ],
  [
    ["it is full"],
    "bad",
    "A disk is full, and refuses writes",
    "Attach a disk, add a node, or delete data and start a vacuum job.",
    "nodes",
  ],
  [
    ["will not fit on the other nodes"],
    "warn",
    "The cluster has no room to restore the data of a failed node",
    "Attach disks, add a node, or delete data.",
    "nodes",
  ],
  [
    ["waiting for space"],
    "warn",
    "Background work is waiting for disk space",
    "Delete data or attach a disk. The work then continues by itself.",
    "nodes",
  ],
  [
    ["are refused, because too few disks"],
    "bad",
    "Writes are paused, because too few disks are in service",
    "Bring the node or disk back. If it is gone for good, decommission, detach or forget it.",
    "nodes",
  ],
  [
    ["fewer than two targets would remain"],
    "warn",
    "A node is down, and too few remain to restore its data",
    "Start it or add a target. If it is gone for good, decommission or forget it.",
    "nodes",
  ],
  [
    ["too few disks or nodes"],
    "warn",
    "The disks cannot carry a bucket's erasure code, so new objects stay as copies",
    "Add disks or nodes, or give the bucket the policy that the note names.",
    "buckets",
  ],
  [
    ["no target is marked out"],
    "bad",
    "Many nodes failed together, so their data is not copied elsewhere",
    "Check the network. Bring the targets back, or decommission those that are gone.",
    "nodes",
  ],
  [
    ["marked down one lease period later"],
    "warn",
    "A node answers, but seems to hang",
    "Check the node's log and the disk of its control state.",
    "nodes",
  ],
  [
    ["failed too often"],
    "warn",
    "A node keeps failing, so its return is delayed",
    "Find the cause of the failures in the node's log.",
    "nodes",
  ],
  [
    ["stays down while other nodes report"],
    "warn",
    "Some nodes cannot reach each other",
    "Check the network between the targets.",
    "nodes",
  ],
  [["its release is too old"], "warn", "A node runs a release that the cluster no longer accepts", "Upgrade that node.", "nodes"],
  [
    ["and does not answer", "its process has ended", "its lease expired", "released its lease", "down for"],
    "warn",
    "A node does not answer",
    "Start the node or check its network. If it is gone for good, replace it.",
    "nodes",
  ],
  [
    ["has map version"],
    "info",
    "A node has not yet learned of the last change",
    "The node normally catches up within seconds. If it does not, check its disk and cluster port.",
  ],
  [
    ["leases from an earlier primary", "failure detection is paused"],
    "info",
    "Failure detection is paused for a moment",
    "No action is needed. A new primary waits before it marks nodes down.",
  ],
  [["is the only voter"], "warn", "The cluster stops if one particular node fails", "Run at least three proxies."],
  [
    ["losing that majority"],
    "warn",
    "The cluster stops if one particular zone fails",
    "Bring back or add proxies in other zones. It takes three zones.",
    "nodes",
  ],
  [
    ["different versions of ais", "an upgrade is in progress"],
    "info",
    "An upgrade is unfinished, so new features are off",
    "Finish upgrading the remaining nodes.",
    "nodes",
  ],
  [
    ["all nodes are upgraded"],
    "info",
    "The upgrade can still be undone, so some new features are off",
    "Run “ais cluster finalize” once you trust the new release.",
  ],
  [["could not be moved"], "warn", "Some data could not be moved to another disk", "Read the cause in the resilver job.", "jobs"],
  [
    ["not yet in sync on another disk"],
    "warn",
    "The data of a missing disk is not yet restored",
    "Wait for the backfill, or bring the disk back.",
    "nodes",
  ],
  [
    ["still to move", "waiting for a backfill", "is running", "missing or misplaced shards"],
    "info",
    "Data is being moved or repaired",
    "No action is needed. Keep the nodes running until the data has moved.",
    "nodes",
  ],
  [["was stopped"], "warn", "The rebalance was stopped before all data had moved", "Start a rebalance job to resume it.", "jobs"],
  [
    ["rebalance.enabled is false"],
    "warn",
    "Automatic rebalancing is off, so redundancy is not restored",
    "Set rebalance.enabled to true, or start a rebalance job.",
    "settings",
  ],
  [
    ["the map settles once", "objects lack copies until", "new objects cannot get all copies"],
    "warn",
    "Some copies are on nodes that are away",
    "Bring the absent targets back, or end their maintenance.",
    "nodes",
  ],
  [
    ["no map has settled yet in generation"],
    "warn",
    "The cluster is still recovering from force-new",
    "Bring the other targets back or forget them, and wait for the rebalance.",
    "nodes",
  ],
  [
    ["in all, so an object has", "several disks of one node"],
    "warn",
    "The cluster has too few nodes or disks for the configured copies",
    "Add nodes or disks.",
    "nodes",
  ],
  [
    ["survives the loss of"],
    "warn",
    "Some data has less redundancy than configured",
    "Bring back what is missing and let running jobs finish. If the cluster is too small, add nodes or change the policy.",
    "buckets",
  ],
  [
    ["the replication of bucket"],
    "warn",
    "Replication to another site is failing",
    "Read the cause in the bucket's settings. Once it is removed, replication catches up.",
    "buckets",
  ],
  [
    ["is over quota"],
    "warn",
    "A quota is reached, so writes are refused",
    "Delete objects or old versions, or raise the quota.",
    "buckets",
  ],
  [
    ["the upgrade has kept the access"],
    "warn",
    "Some owners have access that no policy gives them",
    "Confirm each owner with the ais command, or give the bucket to root.",
    "buckets",
  ],
  [
    ["backups that were copying files between"],
    "warn",
    "A recent backup may be incomplete",
    "Take a new backup if one ran in those hours.",
  ],
  [["is doubtful"], "warn", "A policy or lifecycle rule is partly invalid", "Replace the policy or rule with a corrected one."],
  [["without effect"], "warn", "A policy allows more than it seems to", "Correct or remove the restriction that cannot match."],
  [
    ["more like these", "more doubtful rule"],
    "info",
    "There are more warnings than this page shows",
    "Deal with the warnings above to see the rest.",
    "buckets",
  ],
];

/** A single disk is no warning. The safety card mentions it. */
export const isOneDiskNote = (note: string) => note.includes("all data is on one disk");

export function adviceFor(note: string): Advice {
  const row = rows.find(([phrases]) => phrases.some((phrase) => note.includes(phrase)));
  if (!row) return { tone: "info", cause: "Other notes", step: "Check the nodes and running jobs.", page: "nodes" };
  const [, tone, cause, step, page] = row;
  return { tone, cause, step, page: page === "buckets" && note.startsWith("bucket block:") ? "devices" : page };
}
