import { change, get, v1 } from "../../api/rest";
import type { ClusterNode, Schema } from "../../api/types";
import { bytes, plural, sentence, sum } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { FormDialog } from "../../ui/FormDialog";
import { Consequence } from "./Consequence";

type Props = { node: ClusterNode };

export const Maintenance = ({ node }: Props) => (
  <Consequence
    title={`Start maintenance of ${node.addresses.public}`}
    submit="Start maintenance"
    done="The node is in maintenance."
    path={v1`/cluster/nodes/${node.id}/maintenance`}
    risk="Some data will be unreadable until the maintenance ends."
  >
    <p>The node stops serving, and other nodes take over. Its data stays in place, and catches up when the maintenance ends.</p>
    <ThisNode node={node} />
  </Consequence>
);

export function Decommission({ node }: Props) {
  const plan = useQuery(node.id, (signal) => get<Schema["MovePlan"]>(v1`/cluster/nodes/${node.id}/moves`, signal));
  const moves = plan.data?.moves.filter((move) => move.slots_in > 0) ?? [];
  return (
    <Consequence
      title={`Decommission ${node.addresses.public}`}
      submit="Decommission"
      done="The node is being decommissioned."
      confirm={node.id}
      path={v1`/cluster/nodes/${node.id}/decommission`}
      risk="The remaining nodes may lack the space or the redundancy for the data."
    >
      <p>
        The node's data moves to the other nodes, and then it leaves the cluster for good. You can cancel until the move has
        finished.
      </p>
      {moves.length > 0 && (
        <p class="strong">
          About {bytes(sum(moves, (move) => move.bytes_in) + (plan.data?.shard_bytes ?? 0))} will move to{" "}
          {plural(moves.length, "node")}.
        </p>
      )}
      {plan.data?.notes.map((note) => (
        <p key={note} class="muted">
          {sentence(note)}
        </p>
      ))}
      <ThisNode node={node} />
    </Consequence>
  );
}

export function Activate({ node }: Props) {
  const action = node.state === "maintenance" ? "End maintenance" : "Cancel decommission";
  return (
    <FormDialog
      title={`${action} of ${node.addresses.public}`}
      submit={action}
      done="The node is returning to service."
      onSubmit={() => change("POST", v1`/cluster/nodes/${node.id}/activate`)}
    >
      <p>The node serves again as soon as it is running, and backfills the writes that it missed.</p>
    </FormDialog>
  );
}

const ThisNode = ({ node }: Props) =>
  node.addresses.public === location.host ? (
    <p class="strong">This console uses that node, which then shows only the overview and the nodes.</p>
  ) : null;
