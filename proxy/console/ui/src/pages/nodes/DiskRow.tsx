import { CirclePlay, HardDrive, Unplug } from "lucide-preact";
import { may } from "../../api/caller";
import type { ClusterNode, Disk } from "../../api/types";
import { bytes, plural, sentence } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Badge, fullness, Meter } from "../../ui/Status";
import { freeOn, usedOn } from "./capacity";
import { DetachDisk, EnableDisk } from "./DiskActions";

const slotsAndShards = (both: number, shards = 0) => `${plural(both - shards, "slot")} and ${plural(shards, "shard")}`;

export function DiskRow({ node, disk }: { node: ClusterNode; disk: Disk }) {
  const share = disk.total ? 1 - freeOn(disk) / disk.total : 0;
  const space = disk.total ? `${bytes(freeOn(disk))} free of ${bytes(disk.total)}` : "free space unknown";
  const damaged = disk.inspection?.objects?.map((object) => `${object.bucket}/${object.name}`).join(", ");
  return (
    <div class="disk" role="group" aria-label={`Disk ${disk.path}`}>
      <div class="row">
        <HardDrive size={16} class="muted" />
        <span class="grow truncate path mono" title={disk.path}>
          <bdi>{disk.path}</bdi>
        </span>
        {disk.pool === "capacity" && <Badge tone="plain">capacity</Badge>}
        {disk.state !== "enabled" && <Badge tone={disk.state === "lost" ? "bad" : "warn"}>{disk.state}</Badge>}
        {disk.full && <Badge tone="bad">full</Badge>}
        {may("ManageDisks") && (disk.state === "lost" || disk.state === "disabled") && (
          <IconButton icon={CirclePlay} label="Enable" onClick={() => openDialog(<EnableDisk node={node} disk={disk} />)} />
        )}
        {may("ManageDisks") && disk.state !== "detaching" && (
          <IconButton icon={Unplug} label="Detach" onClick={() => openDialog(<DetachDisk node={node} disk={disk} />)} />
        )}
      </div>
      <Meter label="Space in use" share={share} tone={fullness(share)} />
      <p class="muted small">
        {bytes(usedOn(disk))} stored · {space}
        {!!disk.leaving && ` · ${slotsAndShards(disk.leaving, disk.leaving_shards)} to move`}
        {!!disk.missed && ` · ${slotsAndShards(disk.missed, disk.missed_shards)} to restore`}
      </p>
      {disk.error && <p class="small bad toned">{sentence(disk.error)}</p>}
      {damaged && <p class="small bad toned name">No intact copy: {damaged}</p>}
    </div>
  );
}
