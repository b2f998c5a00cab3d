import type { Cluster } from "../../api/types";
import { bytes, plural } from "../../lib/format";
import { Stat } from "../../ui/Layout";
import { fullness, Meter } from "../../ui/Status";
import { withAddresses } from "../nodes/names";

/** Two figures: how much more fits under the default policy, and what is stored. */
export function Space({ cluster }: { cluster: Cluster }) {
  const { room, stored_bytes: stored, used_bytes: used = 0 } = cluster.space ?? {};
  return (
    <>
      <Room cluster={cluster} />
      <Stat label="Stored data" value={stored === undefined ? "Unknown" : bytes(stored)}>
        {room && `${bytes(used)} on disk, with redundancy`}
      </Stat>
    </>
  );
}

function Room({ cluster: { space, nodes } }: { cluster: Cluster }) {
  const label = "Room for more";
  if (!space?.room) {
    return (
      <Stat label={label} value="Unknown">
        {space?.silent && `No answer from ${plural(space.silent.length, "node")}`}
      </Stat>
    );
  }
  const { bytes: left, capacity_bytes: capacity, policy, limit, nearly_full: nearlyFull } = space.room;
  const share = capacity ? 1 - left / capacity : 1;
  const tone = nearlyFull && fullness(share) === "info" ? "warn" : fullness(share);
  const disk = limit?.mountpath ? `${limit.mountpath} of ` : "";
  return (
    <Stat label={label} value={bytes(left)}>
      <Meter label="Room in use" share={share} tone={tone} />
      {nearlyFull && "Nearly full: "}
      {Math.round(share * 100)}% of {bytes(capacity)} in use, with the policy {policy}
      {limit && `; ${disk}node ${withAddresses(limit.node, nodes)} fills first`}
    </Stat>
  );
}
