import type { Job, Schema } from "../../api/types";
import { bytes, count, sentence } from "../../lib/format";
import { Table, type Column } from "../../ui/Table";
import { JobState } from "./Progress";

/** The progress of a job on each node. names gives the address of a node. */
export function Parts({ job, names }: { job: Job; names?: Map<string, string> }) {
  if (!job.parts?.length) return null;
  const figures: Column<Schema["XactionPart"]>[] =
    job.kind === "rebalance" || job.kind === "resilver"
      ? [
          { title: "Slots", kind: "number", cell: (part) => `${count(part.slots)} of ${count(part.slots_total)}` },
          { title: "Received", kind: "number", optional: true, cell: (part) => bytes(part.bytes_received) },
          { title: "Sent", kind: "number", optional: true, cell: (part) => bytes(part.bytes_sent) },
        ]
      : [
          { title: "Objects", kind: "number", cell: (part) => count(part.objects ?? 0) },
          { title: "Size", kind: "number", optional: true, cell: (part) => bytes(part.bytes ?? 0) },
        ];
  return (
    <Table
      label="Progress by node"
      rows={job.parts}
      id={(part) => part.node}
      columns={[
        {
          title: "Node",
          kind: "main",
          cell: (part) => (
            <>
              {names?.get(part.node) ?? <span class="mono">{part.node}</span>}
              {part.error && <p class="muted small">{sentence(part.error)}</p>}
            </>
          ),
        },
        ...figures,
        { title: "State", cell: (part) => <JobState job={part} /> },
      ]}
    />
  );
}
