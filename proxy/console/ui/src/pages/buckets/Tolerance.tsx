import type { Schema } from "../../api/types";
import { plural } from "../../lib/format";
import { Badge } from "../../ui/Status";

type Figures = Schema["Tolerance"];

export const isUnreadable = (t: Figures) => !!(t.unreadable_slots || t.unreadable_sets || t.unreadable_objects);

const isDegraded = (t: Figures) =>
  t.nodes < t.promised_nodes || t.disks < t.promised_disks || (t.zones ?? 0) < (t.promised_zones ?? 0);

/** How many more failures a bucket survives. */
export function Tolerance({ of }: { of?: Figures }) {
  if (!of) return <span class="muted">–</span>;
  if (isUnreadable(of)) return <Badge tone="bad">Partly unreadable</Badge>;
  if (of.unknown) return <Badge tone="plain">Unknown</Badge>;
  return (
    <Badge tone={isDegraded(of) ? "warn" : of.disks === 0 ? "plain" : "good"}>
      {of.zones !== undefined && `${plural(of.zones, "zone")}, `}
      {plural(of.nodes, "node")} or {plural(of.disks, "disk")}
    </Badge>
  );
}
