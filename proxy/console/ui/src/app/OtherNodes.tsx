import type { ClusterNode } from "../api/types";

const linksMax = 5;

/** Links to the current page on the other nodes, of those that are alive. */
export function OtherNodes({ alive = [] }: { alive?: Pick<ClusterNode, "addresses">[] }) {
  const others = alive
    .map((node) => node.addresses.public)
    .filter((address) => address !== location.host)
    .slice(0, linksMax);
  if (others.length === 0) return null;
  return (
    <p class="row wrap">
      Sign in on another node:
      {others.map((address) => (
        <a key={address} href={`${location.protocol}//${address}/_console/${location.hash}`}>
          {address}
        </a>
      ))}
    </p>
  );
}
