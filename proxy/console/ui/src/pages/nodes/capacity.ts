import type { Disk } from "../../api/types";

// Files that are kept for a backup count as free, because they go when space is short.
export const usedOn = (disk: Disk) => disk.used - (disk.waiting_bytes ?? 0);
export const freeOn = (disk: Disk) => disk.free + (disk.waiting_bytes ?? 0);
