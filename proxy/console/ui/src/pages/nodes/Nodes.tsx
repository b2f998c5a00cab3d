import { Crown, MapPin, Plus } from "lucide-preact";
import { may } from "../../api/caller";
import { get, v1 } from "../../api/rest";
import { now } from "../../api/transport";
import type { Cluster, ClusterNode } from "../../api/types";
import { clock, duration, plural, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { PageHeader } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { AttachDisk } from "./DiskActions";
import { DiskRow } from "./DiskRow";
import { Movement } from "./Movement";
import { Activate, Decommission, Maintenance } from "./NodeActions";
import { isAlive, NodeState } from "./NodeState";

export function Nodes() {
  const query = useQuery("cluster", (signal) => get<Cluster>(v1`/cluster`, signal), 2000);
  const map = query.data?.map;
  return (
    <>
      <PageHeader
        title="Nodes and disks"
        about={
          map &&
          `Cluster map version ${map.version}, ${map.settled === map.version ? "with all replicas in sync" : "not yet settled"}`
        }
      />
      <Loaded query={query}>
        {(cluster) => (
          <>
            <Movement cluster={cluster} />
            {[...new Set(cluster.nodes.map((node) => node.zone))].sort().map((zone) => (
              <Zone key={zone} zone={zone} cluster={cluster} />
            ))}
          </>
        )}
      </Loaded>
    </>
  );
}

function Zone({ zone, cluster }: { zone: string; cluster: Cluster }) {
  const nodes = cluster.nodes.filter((node) => node.zone === zone);
  nodes.sort((a, b) => a.addresses.public.localeCompare(b.addresses.public, "en", { numeric: true }));
  return (
    <section class="stack">
      <h2 class="row">
        <MapPin size={16} class="muted" /> {zone ? `Zone ${zone}` : "No zone"}
        <span class="muted small">
          {nodes.filter(isAlive).length} of {plural(nodes.length, "node")} alive
        </span>
      </h2>
      <div class="tiles">
        {nodes.map((node) => (
          <NodeCard key={node.id} node={node} primary={node.id === cluster.primary} />
        ))}
      </div>
    </section>
  );
}

function NodeCard({ node, primary }: { node: ClusterNode; primary: boolean }) {
  const target = node.roles.includes("target");
  return (
    <section class="card node" aria-label={`Node ${node.id}`}>
      <div class="card-header">
        <div class="grow">
          <h3 class="name">{node.addresses.public}</h3>
          <p class="muted small mono">{node.id}</p>
        </div>
        <NodeState node={node} />
      </div>
      <div class="row wrap">
        {primary && (
          <Badge tone="info">
            <Crown size={12} /> Primary
          </Badge>
        )}
        {[...node.roles, ...(node.vote && !primary ? ["voter"] : [])].map((role) => (
          <Badge key={role}>{role}</Badge>
        ))}
      </div>
      <p class="muted small">
        {node.started && `Up ${duration((now() - Date.parse(node.started)) / 1000)} · `}Version {node.version}
        {!!node.lacking && ` · ${plural(node.lacking, "slot")} to backfill`}
      </p>
      {node.state === "down" || node.state === "out" ? (
        <p title={node.why}>
          {node.why?.includes("released its lease") ? "Stopped" : "Down"}
          {node.down_since && ` since ${clock(node.down_since)}`}.
          {node.returns_at && ` It runs, but has failed too often, so it returns at ${clock(node.returns_at)}.`}
          {node.state === "out" && " Its data is assigned to the other nodes."}
        </p>
      ) : (
        node.why && node.state !== "alive" && <p>{sentence(node.why)}</p>
      )}
      <div class="disks grow">
        {node.mountpaths.map((disk) => (
          <DiskRow key={disk.id} node={node} disk={disk} />
        ))}
        {node.mountpaths.length === 0 && (
          <p class="muted">
            {target ? "The node's disks are unknown while it does not answer." : "This node stores no objects."}
          </p>
        )}
        {may("ManageDisks") && target && node.started && (
          <button class="link row" onClick={() => openDialog(<AttachDisk node={node} />)}>
            <Plus size={14} /> Attach a disk
          </button>
        )}
      </div>
      {may("ManageNodes") && (
        <div class="row wrap">
          {(node.state === "alive" || node.state === "down") && (
            <Button onClick={() => openDialog(<Maintenance node={node} />)}>Start maintenance</Button>
          )}
          {node.state === "maintenance" && (
            <Button kind="primary" onClick={() => openDialog(<Activate node={node} />)}>
              End maintenance
            </Button>
          )}
          {node.state === "decommission" ? (
            <Button onClick={() => openDialog(<Activate node={node} />)}>Cancel decommission</Button>
          ) : (
            <Button onClick={() => openDialog(<Decommission node={node} />)}>Decommission</Button>
          )}
        </div>
      )}
    </section>
  );
}
