// Block devices.
import { v1 } from "./rest";
import { call } from "./session";
import type { Device } from "./types";

/** Reads a device. Its sessions are undefined if the owner did not answer, which the reply reports as a warning. */
export async function getDevice(name: string, signal?: AbortSignal): Promise<Device> {
  const reply = await call({ method: "GET", path: v1`/devices/${name}`, signal });
  const device: Device = JSON.parse(reply.text);
  return { ...device, sessions: reply.headers.has("ais-warning") ? undefined : (device.sessions ?? []) };
}

/** Returns the device's name if this is the hidden bucket of a device, as jobs and the cluster's status name it. */
export const deviceOf = (bucket: string) => /^block:(.+)$/.exec(bucket)?.[1];
