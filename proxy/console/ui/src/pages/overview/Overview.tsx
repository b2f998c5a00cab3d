import { listDevices } from "../../api/devices";
import { get, listBuckets, v1 } from "../../api/rest";
import type { Bucket, Cluster, Device } from "../../api/types";
import { href } from "../../app/router";
import { bytes, count, plural, sum } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Card, PageHeader, Stat } from "../../ui/Layout";
import { SizeCell } from "../../ui/Saving";
import { Loaded } from "../../ui/States";
import { fullness, Meter } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { Tolerance } from "../buckets/Tolerance";
import { capacityOf } from "../nodes/capacity";
import { isAlive, NodeState } from "../nodes/NodeState";
import { Pools } from "./Pools";
import { Safety } from "./Safety";
import { Traffic } from "./Traffic";
import { Warnings } from "./Warnings";

export function Overview() {
  const cluster = useQuery("cluster", (signal) => get<Cluster>(v1`/cluster`, signal), 3000);
  const buckets = useQuery("buckets", listBuckets, 10_000);
  const devices = useQuery("devices", listDevices, 10_000).data ?? [];
  const offline = devices.filter(({ state }) => state === "offline");
  return (
    <>
      <PageHeader title="Overview" about={cluster.data && `Cluster ${cluster.data.id}`} />
      <Loaded query={cluster}>
        {(status) => (
          <>
            <Safety
              cluster={status}
              stale={!!cluster.error}
              empty={buckets.data?.length === 0 && devices.length === 0}
              offline={offline}
            />
            <Warnings cluster={status} offline={offline} />
            <Totals cluster={status} buckets={buckets.data} devices={devices} />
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

function Totals({ cluster: { nodes }, buckets, devices }: { cluster: Cluster; buckets?: Bucket[]; devices: Device[] }) {
  const disks = nodes.flatMap((node) => node.mountpaths);
  const { total, free, used, share } = capacityOf(disks);
  const silent = nodes.filter((node) => node.roles.includes("target") && node.mountpaths.length === 0).length;
  return (
    <div class="stats">
      <Stat label="Free capacity" value={bytes(free)}>
        <Meter label="Capacity in use" share={share} tone={fullness(share)} />
        {Math.round(share * 100)}% of {bytes(total)} in use{silent > 0 && `, without ${plural(silent, "node")}`}
      </Stat>
      <Stat
        label="Stored data"
        value={buckets ? bytes(sum(buckets, (b) => b.usage?.bytes ?? 0) + sum(devices, (d) => d.used ?? 0)) : "–"}
      >
        {bytes(used)} on disk, with redundancy
      </Stat>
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
          cell: (node) => (node.mountpaths.length ? bytes(capacityOf(node.mountpaths).used) : "–"),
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
