import { Camera, History, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { hasStatus } from "../../api/errors";
import { change, get, v1 } from "../../api/rest";
import { measure, spaceOf, type Depth, type Retained, type SnapshotSpace } from "../../api/retained";
import type { Schema } from "../../api/types";
import { href } from "../../app/router";
import { bytes, instant, sentence } from "../../lib/format";
import { useQuery, type Query } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Table, type Column } from "../../ui/Table";
import type { BucketProps } from "./Property";
import { Rollback } from "./Rollback";

type Snapshot = Schema["BucketSnapshot"];

const atLeast = (sum: Retained, n: number) => (sum.next ? "≥ " : "") + bytes(n);

/** The past of a versioned bucket: its snapshots, the space that it takes, and the ways back. */
export function Snapshots({ bucket }: BucketProps) {
  const { name } = bucket;
  const list = useQuery(name, (signal) => get<Schema["BucketSnapshotList"]>(v1`/buckets/${name}/snapshots`, signal), 15_000);
  const names = list.data?.snapshots.map((snapshot) => snapshot.name) ?? [];
  const retains = !!bucket.undo || names.length > 0;

  // A deeper scan is not repeated for other snapshots, because it can take long.
  const key = [name, bucket.undo, ...names].join();
  const [asked, setAsked] = useState<{ key: string; depth: Depth }>();
  const depth = asked?.key === key ? asked.depth : "glance";
  const space = useQuery(`${key}/${depth}`, async (signal) => (list.data && retains ? measure(name, depth, signal) : undefined));

  return (
    <Card
      title="Snapshots and rollback"
      about="A snapshot is one consistent, read-only moment of the bucket."
      actions={
        <div class="row">
          <Button icon={History} aria-label="Roll back to a time" onClick={() => openDialog(<Rollback bucket={bucket} />)}>
            <span class="optional">Roll back to a time</span>
          </Button>
          <Button icon={Camera} aria-label="Take a snapshot" onClick={() => openDialog(<Take bucket={bucket} />)}>
            <span class="optional">Take a snapshot</span>
          </Button>
        </div>
      }
    >
      <Loaded query={list}>
        {({ snapshots }) =>
          snapshots.length === 0 ? (
            <p class="muted">There are no snapshots.</p>
          ) : (
            <SnapshotTable bucket={bucket} snapshots={snapshots} sum={space.data} sizes={depth === "sizes"} />
          )
        }
      </Loaded>
      {retains && (
        <div class="row wrap">
          <p class="muted grow" role="status">
            {describeSpace(space)}
          </p>
          {space.data?.next && <Button onClick={() => setAsked({ key, depth: "noncurrent" })}>Count all</Button>}
          {space.data && names.length > 0 && depth !== "sizes" && (
            <Button title="Reads all versions of the bucket" onClick={() => setAsked({ key, depth: "sizes" })}>
              Count sizes
            </Button>
          )}
        </div>
      )}
    </Card>
  );
}

function describeSpace({ data: sum, error }: Query<Retained | undefined>): string {
  if (hasStatus(error, 403)) return "To see the space that is kept, you need s3:ListBucketVersions.";
  if (error) return `Cannot count the space that is kept. ${sentence(error.message)}`;
  if (!sum) return "Counting…";
  const parts = `undo keeps ${atLeast(sum, sum.undo_bytes)}, and snapshots keep ${atLeast(sum, sum.snapshot_bytes)}`;
  return `Noncurrent versions take ${atLeast(sum, sum.noncurrent_bytes)}. Of that, ${parts}.`;
}

function SnapshotTable({
  bucket,
  snapshots,
  sum,
  sizes,
}: BucketProps & { snapshots: Snapshot[]; sum?: Retained; sizes: boolean }) {
  const figure = (title: string, meaning: string, field: keyof SnapshotSpace): Column<Snapshot> => ({
    title,
    header: <span title={meaning}>{title}</span>,
    kind: "number",
    optional: field !== "exclusive_bytes",
    cell: ({ name }) => (sum ? atLeast(sum, spaceOf(sum, name)[field]) : "–"),
  });
  return (
    <Table
      label="Snapshots"
      rows={snapshots.toReversed()}
      id={({ name }) => name}
      columns={[
        {
          title: "Name",
          kind: "main",
          cell: ({ name, created }) => (
            <>
              <a class="name strong" href={href("objects", `${bucket.name}@${name}`)}>
                {name}
              </a>
              <span class="muted small block">{instant(created)}</span>
            </>
          ),
        },
        ...(sizes ? [figure("Size", "All its objects", "size")] : []),
        figure("Noncurrent", "Its objects that have since been overwritten or deleted", "noncurrent_bytes"),
        figure("Exclusive", "The noncurrent objects that no other snapshot has", "exclusive_bytes"),
        {
          title: "Actions",
          kind: "narrow",
          cell: ({ name }) => (
            <>
              <IconButton
                icon={History}
                label={`Roll back to ${name}`}
                onClick={() => openDialog(<Rollback bucket={bucket} snapshot={name} />)}
              />
              <IconButton
                icon={Trash2}
                label={`Remove ${name}`}
                onClick={() => openDialog(<Remove bucket={bucket} name={name} />)}
              />
            </>
          ),
        },
      ]}
    />
  );
}

const Take = ({ bucket }: BucketProps) => (
  <FormDialog
    title={`Take a snapshot of ${bucket.name}`}
    submit="Take the snapshot"
    done="The snapshot was taken."
    onSubmit={(form) => change("POST", v1`/buckets/${bucket.name}/snapshots`, { name: form.text("name") })}
  >
    <p>Nothing is copied, and clients can go on writing.</p>
    <Field label="Name" name="name" required help={`S3 clients read the snapshot as the bucket ${bucket.name}--NAME.`} />
  </FormDialog>
);

const Remove = ({ bucket, name }: BucketProps & { name: string }) => (
  <FormDialog
    title={`Remove ${bucket.name}@${name}`}
    submit="Remove"
    confirm={name}
    done="The snapshot was removed."
    onSubmit={() => change("DELETE", v1`/buckets/${bucket.name}/snapshots/${name}`)}
  >
    <p>
      This cannot be undone. The noncurrent versions that only this snapshot has{" "}
      {bucket.undo ? "are freed once undo no longer keeps them." : "stay until you or a lifecycle rule remove them."}
    </p>
  </FormDialog>
);
