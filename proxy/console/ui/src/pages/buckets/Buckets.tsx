import { Database, FolderOpen, Plus } from "lucide-preact";
import { may } from "../../api/caller";
import { listBuckets } from "../../api/rest";
import type { Bucket } from "../../api/types";
import { href, navigate, useSearch, type Route } from "../../app/router";
import { bytes, count } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { SearchBox } from "../../ui/Field";
import { PageHeader } from "../../ui/Layout";
import { Empty, Loaded } from "../../ui/States";
import { Saving } from "../../ui/Saving";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { OpenLocation } from "../objects/OpenLocation";
import { BucketDetail } from "./BucketDetail";
import { CreateBucket } from "./CreateBucket";
import { describePolicy } from "./Redundancy";
import { RemovedBuckets } from "./RemovedBuckets";
import { Tolerance } from "./Tolerance";

export const Buckets = ({ route }: { route: Route }) => (route.name ? <BucketDetail name={route.name} /> : <BucketList />);

function BucketList() {
  const query = useQuery("buckets", listBuckets, 10_000);
  const [filter, setFilter] = useSearch();
  const wanted = filter.trim().toLowerCase();
  return (
    <>
      <PageHeader title="Buckets" about="Usage, redundancy and settings of each bucket.">
        <SearchBox label="Filter buckets" value={filter} onInput={setFilter} />
        <Button kind="primary" icon={Plus} onClick={() => openDialog(<CreateBucket />)}>
          Create a bucket
        </Button>
      </PageHeader>
      <div class="card">
        <Loaded query={query}>
          {(all) => {
            const rows = all.filter((b) => b.name.includes(wanted));
            if (all.length === 0) return <NoBuckets />;
            return rows.length > 0 ? <BucketTable rows={rows} /> : <Empty icon={Database} title="No bucket matches the filter" />;
          }}
        </Loaded>
      </div>
      <RemovedBuckets filter={wanted} />
    </>
  );
}

export const NoBuckets = () => (
  <Empty
    icon={Database}
    title="No buckets yet"
    action={
      <div class="row wrap">
        <Button kind="primary" icon={Plus} onClick={() => openDialog(<CreateBucket />)}>
          Create your first bucket
        </Button>
        {!may("Administer") && <Button onClick={() => openDialog(<OpenLocation />)}>Open a bucket by name</Button>}
      </div>
    }
  >
    A bucket holds objects, and sets their redundancy and who may use them.
  </Empty>
);

const BucketTable = ({ rows }: { rows: Bucket[] }) => (
  <Table
    label="Buckets"
    rows={rows}
    id={(b) => b.id}
    columns={[
      {
        title: "Name",
        kind: "main",
        cell: (b) => (
          <div class="row wrap">
            <a class="item row" href={href("buckets", b.name)}>
              <Database size={16} class="accent" />
              {b.name}
            </a>
            {b.public && <Badge tone="warn">Public</Badge>}
            {b.versioning === "enabled" && <Badge>Versioned</Badge>}
            {b.undo && <Badge>Undo {b.undo}</Badge>}
            {b.object_lock && <Badge>Object Lock</Badge>}
            {b.backend && <Badge>Cached</Badge>}
            {b.replicate && <Badge>Replicated</Badge>}
            {b.write_overdue && <Badge tone="bad">Write overdue</Badge>}
            {b.usage?.over_quota && <Badge tone="bad">Over quota</Badge>}
          </div>
        ),
      },
      { title: "Owner", optional: true, cell: (b) => b.owner_name ?? "–" },
      { title: "Objects", kind: "number", optional: true, cell: (b) => (b.usage ? count(b.usage.objects) : "–") },
      {
        title: "Size",
        kind: "number",
        cell: (b) => (
          <>
            {b.usage ? bytes(b.usage.bytes) : "–"}
            {!!b.quota_bytes && <span class="muted optional"> of {bytes(b.quota_bytes)}</span>}
            <Saving of={b.usage} />
          </>
        ),
      },
      { title: "Redundancy", optional: true, cell: (b) => describePolicy(b.policy) },
      { title: "Can lose", optional: true, cell: (b) => <Tolerance of={b.tolerance} /> },
      {
        title: "Actions",
        kind: "narrow",
        cell: (b) => (
          <Button icon={FolderOpen} aria-label={`Browse ${b.name}`} onClick={() => navigate(href("objects", b.name))}>
            <span class="optional">Browse</span>
          </Button>
        ),
      },
    ]}
  />
);
