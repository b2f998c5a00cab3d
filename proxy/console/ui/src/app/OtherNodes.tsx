import type { Schema } from "../api/types";

const linksMax = 5;

/** Links to the current page on the other nodes that are alive. */
export function OtherNodes({ map }: { map?: Schema["Map"] }) {
  const others = (map?.nodes ?? [])
    .filter((node) => node.state === "alive" && node.addresses.public !== location.host)
    .map((node) => node.addresses.public)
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
