import { useEffect } from "preact/hooks";
import { ApiError } from "../api/errors";
import { get, v1 } from "../api/rest";
import { connected } from "../api/transport";
import type { Cluster, Schema } from "../api/types";
import { sentence } from "../lib/format";
import { refresh, useQuery } from "../lib/query";
import { useStore } from "../lib/store";
import { isAlive } from "../pages/nodes/NodeState";
import { Notice } from "../ui/Notice";
import { OtherNodes } from "./OtherNodes";

/** Says when the node that served the page is down or does not serve, and links to the other nodes. */
export function Connection() {
  const online = useStore(connected);
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal), 15_000);
  useEffect(() => (online ? undefined : refresh), [online]); // reloads the page's data when the node is back
  // Unlike the map, this needs a node that serves. A load balancer's own errors have no code.
  const { error } = useQuery("serving", (signal) => get(v1`/parse`, signal), 5000);
  const cause = error instanceof ApiError && error.status === 503 && error.code ? error.message : undefined;
  // Without a majority the map keeps dead nodes alive, so a node that still answers is asked which others do.
  const status = useQuery(`status ${!cause}`, async (signal) => (cause ? get<Cluster>(v1`/cluster`, signal) : undefined), 15_000);
  if (online && !cause) return null;

  const alive = online ? status.data?.nodes.filter(isAlive) : map.data?.nodes.filter((node) => node.state === "alive");
  return (
    <Notice tone="bad" title={online ? "This node does not serve objects" : `Connection to ${location.host} lost`}>
      {online ? (
        <p>{sentence(cause!)} The overview and the nodes still work.</p>
      ) : (
        <p>This page shows the last known state, and reconnects by itself. The rest of the cluster may still be serving.</p>
      )}
      <OtherNodes alive={alive} />
    </Notice>
  );
}
