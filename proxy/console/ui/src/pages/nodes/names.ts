import type { ClusterNode } from "../../api/types";

/** Names the nodes and devices in a text as the pages do: a node by its address, and a device not as a bucket. */
export const withAddresses = (text: string, nodes: Pick<ClusterNode, "id" | "addresses">[]) =>
  text
    .replace(/\b[0-9a-f]{16}\b/g, (id) => nodes.find((node) => node.id === id)?.addresses.public ?? id)
    .replaceAll("bucket block:", "device ");
