import { get, listBuckets, v1 } from "../../api/rest";
import type { Bucket, Cluster } from "../../api/types";
import { href } from "../../app/router";
import { bytes, count, plural, sum } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Card, PageHeader, Stat } from "../../ui/Layout";
import { SizeCell } from "../../ui/Saving";
import { Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";
import { Tolerance } from "../buckets/Tolerance";
import { usedOn } from "../nodes/capacity";
import { isAlive, NodeState } from "../nodes/NodeState";
import { Pools } from "./Pools";
import { Safety } from "./Safety";
import { Space } from "./Space";
import { Traffic } from "./Traffic";
import { Warnings } from "./Warnings";

export function Overview() {
  const cluster = useQuery("cluster", (signal) => get<Cluster>(v1`/cluster`, signal), 3000);
  const buckets = useQuery("buckets", listBuckets, 10_000);
  return (
    <>
      <PageHeader title="Overview" about={cluster.data && `Cluster ${cluster.data.id}`} />
      <Loaded query={cluster}>
        {(status) => (
          <>
            <Safety cluster={status} stale={!!cluster.error} />
            <Warnings cluster={status} />
            <Totals cluster={status} buckets={buckets.data} />
            <Pools cluster={status} />
            <Traffic />
            <div class="columns">
              <NodeList cluster={status} />
              {!!buckets.data?.length && <LargestBuckets buckets={buckets.data} cluster={status} />}
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

function Totals({ cluster, buckets }: { cluster: Cluster; buckets?: Bucket[] }) {
  const { nodes } = cluster;
  const disks = nodes.flatMap((node) => node.mountpaths);
  return (
    <div class="stats">
      <Space cluster={cluster} />
      <Stat label="Objects" value={buckets ? count(sum(buckets, (b) => b.usage?.objects ?? 0)) : "–"}>
        {buckets && `in ${plural(buckets.length, "bucket")}`}
      </Stat>
      <Stat label="Nodes alive" value={`${nodes.filter(isAlive).length} of ${nodes.length}`}>
        {plural(disks.filter((disk) => disk.state === "enabled").length, "disk")} in service
      </Stat>
    </div>
  );
}

const rowsMax = 5;

const NodeList = ({ cluster }: { cluster: Cluster }) => (
  <Card title="Nodes" actions={<a href={href("nodes")}>All nodes</a>}>
    <Table
      label="Nodes"
      rows={cluster.nodes.toSorted((a, b) => Number(isAlive(a)) - Number(isAlive(b))).slice(0, rowsMax)}
      id={(node) => node.id}
      columns={[
        { title: "Address", kind: "main", cell: (node) => <span class="strong">{node.addresses.public}</span> },
        {
          title: "On disk",
          kind: "number",
          optional: true,
          cell: (node) => (node.mountpaths.length ? bytes(sum(node.mountpaths, usedOn)) : "–"),
        },
        { title: "State", cell: (node) => <NodeState node={node} /> },
      ]}
    />
  </Card>
);

const LargestBuckets = ({ buckets, cluster }: { buckets: Bucket[]; cluster: Cluster }) => (
  <Card title="Largest buckets" actions={<a href={href("buckets")}>All buckets</a>}>
    <Table
      label="Largest buckets"
      rows={buckets.toSorted((a, b) => (b.usage?.bytes ?? 0) - (a.usage?.bytes ?? 0)).slice(0, rowsMax)}
      id={(b) => b.id}
      columns={[
        {
          title: "Name",
          kind: "main",
          cell: (b) => (
            <a class="item" href={href("objects", b.name)}>
              {b.name}
            </a>
          ),
        },
        { title: "Size", kind: "number", cell: (b) => <SizeCell of={b.usage} /> },
        {
          title: "Can lose",
          optional: true,
          cell: (b) => <Tolerance of={cluster.buckets?.find((row) => row.bucket === b.name)?.tolerance ?? b.tolerance} />,
        },
      ]}
    />
  </Card>
);
