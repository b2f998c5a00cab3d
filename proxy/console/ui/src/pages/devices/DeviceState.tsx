import { get, v1 } from "../../api/rest";
import type { Device, Schema } from "../../api/types";
import { useQuery } from "../../lib/query";
import { Badge, type Tone } from "../../ui/Status";

const states: Record<Device["state"], [Tone, string]> = {
  ready: ["good", "Ready"],
  cloning: ["info", "Cloning"],
  removing: ["plain", "Removing"],
  offline: ["bad", "Offline"],
};

export const isUnserved = (device: Device) => device.state === "ready" && !device.owner;

export function DeviceState({ device }: { device: Device }) {
  const [tone, text]: [Tone, string] = isUnserved(device) ? ["warn", "No owner"] : states[device.state];
  return <Badge tone={tone}>{text}</Badge>;
}

/** Returns a function that names a device's owner by its address, as the other pages name nodes. */
export function useOwners() {
  const { data } = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal), 30_000);
  return ({ owner }: Device) => data?.nodes.find(({ id }) => id === owner)?.addresses.public ?? (owner || "–");
}

export const HowToServe = () => (
  <>
    iSCSI is off by default. To turn it on, set <code>iscsi-portal</code> and <code>iscsi-access</code> in each node's
    configuration file and restart it, or start a test cluster with <code>ais dev --iscsi</code>.
  </>
);
