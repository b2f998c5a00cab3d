import { ArchiveRestore } from "lucide-preact";
import { unlessRefused } from "../../api/objects";
import { change, get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { href, navigate } from "../../app/router";
import { instant } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { SizeCell } from "../../ui/Saving";
import { Table } from "../../ui/Table";

type Removed = Schema["RemovedBucket"];

const load = (signal: AbortSignal) => get<Schema["RemovedBucketList"]>(v1`/removed-buckets`, signal).catch(unlessRefused);

/** The removed buckets that undo keeps, if there are any. */
export function RemovedBuckets({ filter }: { filter: string }) {
  const rows = useQuery("removed", load, 10_000).data?.buckets.filter(({ name }) => name.includes(filter)) ?? [];
  if (rows.length === 0) return null;
  return (
    <Card title="Removed buckets" about="Undo keeps a removed bucket for one period.">
      <Table
        label="Removed buckets"
        rows={rows}
        id={({ id }) => id}
        columns={[
          {
            title: "Name",
            kind: "main",
            cell: (b) => (
              <>
                <span class="name strong">{b.name}</span>
                <span class="muted small block">
                  Created {instant(b.created)} · Removed {instant(b.removed)}
                </span>
              </>
            ),
          },
          { title: "Owner", optional: true, cell: (b) => b.owner_name },
          { title: "Size", kind: "number", cell: (b) => <SizeCell of={b.usage} /> },
          { title: "Kept until", optional: true, cell: (b) => (b.kept_until ? instant(b.kept_until) : "Being erased") },
          {
            title: "Actions",
            kind: "narrow",
            cell: (b) =>
              b.kept_until && (
                <Button
                  icon={ArchiveRestore}
                  aria-label={`Undelete ${b.name}`}
                  onClick={() => openDialog(<Undelete bucket={b} />)}
                >
                  <span class="optional">Undelete</span>
                </Button>
              ),
          },
        ]}
      />
    </Card>
  );
}

const Undelete = ({ bucket: { id, name } }: { bucket: Removed }) => (
  <FormDialog
    title={`Undelete ${name}`}
    submit="Undelete"
    done="The bucket is back."
    onSubmit={async (form, signal) => {
      await change("POST", v1`/buckets/${name}/undelete`, { id, name: form.text("name") });
      if (!signal.aborted) navigate(href("buckets", form.text("name")));
    }}
  >
    <p>The bucket comes back with its versions, snapshots and settings.</p>
    <Field label="Name" name="name" required defaultValue={name} help="Choose another if a new bucket has taken it." />
  </FormDialog>
);
