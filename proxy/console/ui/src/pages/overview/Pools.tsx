import type { Cluster } from "../../api/types";
import { bytes, plural } from "../../lib/format";
import { Stat } from "../../ui/Layout";
import { fullness, Meter } from "../../ui/Status";

/** Shows nothing in a cluster without capacity disks. */
export function Pools({ cluster: { pools } }: { cluster: Cluster }) {
  if (!pools) return null;
  return (
    <div class="columns">
      {pools.map(({ name, mountpaths, total, free, used }) => {
        const share = total ? 1 - free / total : 0;
        return (
          <Stat key={name} label={`Free in the ${name} pool`} value={bytes(free)}>
            <Meter label={`Space in use in the ${name} pool`} share={share} tone={fullness(share)} />
            {bytes(used)} stored on {plural(mountpaths, "disk")} with {bytes(total)}
          </Stat>
        );
      })}
    </div>
  );
}
