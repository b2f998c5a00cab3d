import { get, v1 } from "../../api/rest";
import type { Cluster, Schema } from "../../api/types";
import { bytes, count, latency, plural, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Card, PageHeader } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";
import { withAddresses } from "../nodes/names";

type Load = Schema["Load"];
type Naming = (text: string) => string;

export function Top() {
  const top = useQuery("top", (signal) => get<Schema["Top"]>(v1`/cluster/top`, signal), 3000);
  const nodes = useQuery("cluster", (signal) => get<Cluster>(v1`/cluster`, signal), 60_000).data?.nodes ?? [];
  const named: Naming = (text) => withAddresses(text, nodes);
  return (
    <>
      <PageHeader title="Top" about={top.data && `${plural(top.data.total.requests, "request")} finished in the last minute.`} />
      <Loaded query={top}>
        {({ seconds, missing, failures, users, buckets, clients, requests, disks, links }) => (
          <>
            {missing.length > 0 && (
              <Notice tone="warn" title="Some nodes gave no figures">
                {named(missing.join(", "))}
              </Notice>
            )}
            {failures.length > 0 && <Failures rows={failures} named={named} />}
            <Loads title="Busiest users" of="User" rows={users} seconds={seconds} />
            <Loads title="Busiest buckets" of="Bucket" rows={buckets} seconds={seconds} />
            <Loads title="Busiest clients" of="Client" rows={clients} seconds={seconds} />
            {requests.length > 0 && <Requests rows={requests} named={named} />}
            <Loads
              title="Slowest disks"
              of="Disk"
              rows={disks}
              seconds={seconds}
              label={(row) => `${row.name} on ${named(row.node!)}`}
            />
            <Loads
              title="Slowest links"
              of="Forwarded requests"
              rows={links}
              seconds={seconds}
              label={(row) => named(`${row.node} → ${row.name}`)}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

interface LoadsProps {
  title: string;
  of: string;
  rows: Load[];
  seconds: number;
  label?: (row: Load) => string;
}

function Loads({ title, of, rows, seconds, label = (row) => row.name }: LoadsProps) {
  if (rows.length === 0) return null;
  return (
    <Card title={title}>
      <Table
        label={title}
        rows={rows}
        id={label}
        columns={[
          { title: of, kind: "main", cell: (row) => <span class="strong">{label(row)}</span> },
          { title: "Per second", kind: "number", cell: (row) => (row.requests / seconds).toFixed(1) },
          { title: "In", kind: "number", optional: true, cell: (row) => `${bytes(row.received_bytes / seconds)}/s` },
          { title: "Out", kind: "number", optional: true, cell: (row) => `${bytes(row.sent_bytes / seconds)}/s` },
          { title: "Mean", kind: "number", cell: (row) => latency(row.mean_seconds) },
          { title: "Errors", kind: "number", optional: true, cell: (row) => count(row.errors) },
        ]}
      />
    </Card>
  );
}

const Requests = ({ rows, named }: { rows: Schema["SlowRequest"][]; named: Naming }) => (
  <Card title="Slowest requests">
    <Table
      label="Slowest requests"
      rows={rows}
      id={(row) => row.request_id}
      columns={[
        {
          title: "Request",
          kind: "main",
          cell: (row) => (
            <>
              <span class="strong">{row.operation}</span> {row.bucket}
              <p class="muted small">
                {row.user} from {row.client} at {named(row.node)}
              </p>
            </>
          ),
        },
        { title: "Waited for", optional: true, cell: (row) => named(row.waited_for) },
        { title: "Status", kind: "number", optional: true, cell: (row) => row.status },
        { title: "Size", kind: "number", optional: true, cell: (row) => bytes(row.bytes) },
        { title: "Took", kind: "number", cell: (row) => latency(row.seconds) },
      ]}
    />
  </Card>
);

const Failures = ({ rows, named }: { rows: Schema["FailureCause"][]; named: Naming }) => (
  <Card title="Failures" about="Requests that failed through the cluster's fault.">
    <Table
      label="Failures"
      rows={rows}
      id={(row) => row.node + row.cause}
      columns={[
        {
          title: "Cause",
          kind: "main",
          cell: (row) => (
            <>
              <span class="strong">{sentence(named(row.cause))}</span>
              {row.example && <p class="muted small">{named(row.example)}</p>}
            </>
          ),
        },
        { title: "Sent to", optional: true, cell: (row) => named(row.node) },
        { title: "Requests", kind: "number", cell: (row) => count(row.requests) },
      ]}
    />
  </Card>
);
