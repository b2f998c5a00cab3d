import type { ClusterNode } from "../../api/types";

/** Replaces the ids of nodes in a text with the addresses that the pages show. */
export const withAddresses = (text: string, nodes: Pick<ClusterNode, "id" | "addresses">[]) =>
  text.replace(/\b[0-9a-f]{16}\b/g, (id) => nodes.find((node) => node.id === id)?.addresses.public ?? id);
