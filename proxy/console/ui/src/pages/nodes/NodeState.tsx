import type { ClusterNode } from "../../api/types";
import { Badge, type Tone } from "../../ui/Status";

const states: Record<ClusterNode["state"], [Tone, string]> = {
  alive: ["good", "Alive"],
  down: ["bad", "Down"],
  out: ["bad", "Out"],
  maintenance: ["warn", "In maintenance"],
  decommission: ["warn", "Decommissioning"],
};

/** A failed node stays alive in the map until its lease expires. Only one that has answered has a start time. */
export const isAlive = (node: ClusterNode) => node.state === "alive" && !!node.started;

export function NodeState({ node }: { node: ClusterNode }) {
  if (node.state === "alive" && !isAlive(node)) return <Badge tone="warn">Not answering</Badge>;
  const [tone, label] = states[node.state];
  return <Badge tone={tone}>{label}</Badge>;
}
