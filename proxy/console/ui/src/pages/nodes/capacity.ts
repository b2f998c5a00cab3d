import type { Disk } from "../../api/types";
import { sum } from "../../lib/format";

/** Adds up the disks that are in service. A filesystem that several disks of a node share counts once. */
export function capacityOf(disks: Disk[]) {
  const enabled = disks.filter((disk) => disk.state === "enabled");
  const total = sum(enabled, (disk) => disk.total / (disk.sharing || 1));
  const free = sum(enabled, (disk) => disk.free / (disk.sharing || 1));
  return { total, free, used: sum(disks, (disk) => disk.used), share: total ? 1 - free / total : 0 };
}
