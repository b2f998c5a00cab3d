import { useEffect } from "preact/hooks";
import { get, v1 } from "../api/rest";
import { connected } from "../api/transport";
import type { Schema } from "../api/types";
import { refresh, useQuery } from "../lib/query";
import { useStore } from "../lib/store";
import { Notice } from "../ui/Notice";

/** Says when the node that served the page is down, and links to the other nodes. */
export function Connection() {
  const online = useStore(connected);
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal), 15_000);
  useEffect(() => (online ? undefined : refresh), [online]); // reloads the page's data when the node is back
  if (online) return null;

  const others = (map.data?.nodes ?? [])
    .filter((node) => node.state === "alive" && node.addresses.public !== location.host)
    .map((node) => node.addresses.public)
    .slice(0, 5);
  return (
    <Notice tone="bad" title={`Connection to ${location.host} lost`}>
      <p>This page shows the last known state, and reconnects by itself. The rest of the cluster may still be serving.</p>
      {others.length > 0 && (
        <p class="row wrap">
          Sign in on another node:
          {others.map((address) => (
            <a key={address} href={`${location.protocol}//${address}/_console/${location.hash}`}>
              {address}
            </a>
          ))}
        </p>
      )}
    </Notice>
  );
}
