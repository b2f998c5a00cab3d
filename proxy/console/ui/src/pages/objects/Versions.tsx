import { Download, History, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { baseName, deleteObject, listObjects, type ObjectRef } from "../../api/objects";
import { get, v1 } from "../../api/rest";
import type { Bucket, StoredObject } from "../../api/types";
import { bytes, instant } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { download } from "./links";
import { Restore } from "./Restore";
import type { Rights } from "./rights";

const pageSize = 50;

type Props = { object: ObjectRef; version: StoredObject };

const refOf = ({ object, version }: Props) => ({ ...object, version: version.version || "null" });

export function Versions({ object, rights }: { object: ObjectRef; rights: Rights }) {
  // Undo refuses to delete the versions that it keeps, and frees the others by itself.
  const undo = useQuery(object.bucket, (signal) => get<Bucket>(v1`/buckets/${object.bucket}`, signal)).data?.undo;
  const offers = { restorable: rights.write, deletable: rights.deleteVersion && !undo };
  const [cursors, setCursors] = useState<string[]>([]);
  const after = cursors.at(-1);
  const query = useQuery(`${object.key}/${after}`, async (signal) => {
    const page = await listObjects(
      object.bucket,
      { prefix: object.key, versions: true, limit: pageSize, after: after && object.key, after_version: after },
      signal,
    );
    return {
      versions: page.objects.filter(({ name }) => name === object.key),
      next: page.next === object.key ? page.next_version : undefined,
    };
  });
  const only = !after && query.data?.versions.length === 1 ? query.data.versions[0] : undefined;
  if (only && refOf({ object, version: only }).version === "null") return null; // an unversioned object
  return (
    <Card title="Versions" about={undo && `Undo keeps each version for ${undo} after it is overwritten or deleted.`}>
      <Loaded query={query}>
        {({ versions, next }) => (
          <>
            <Table
              label="Versions"
              rows={versions}
              id={(version) => version.version ?? ""}
              columns={[
                {
                  title: "Modified and version id",
                  kind: "main",
                  cell: (v) => (
                    <>
                      {instant(v.modified)} {v.latest && <Badge tone="info">Current</Badge>}
                      <span class="block muted mono name">{v.version}</span>
                    </>
                  ),
                },
                { title: "Size", kind: "number", cell: (v) => (v.deleted ? "Delete marker" : bytes(v.size)) },
                {
                  title: "Actions",
                  kind: "narrow",
                  cell: (version) => <Actions object={object} version={version} {...offers} />,
                },
              ]}
            />
            {(after || next) && (
              <div class="form-actions">
                {after && <Button onClick={() => setCursors(cursors.slice(0, -1))}>Newer</Button>}
                {next && <Button onClick={() => setCursors([...cursors, next])}>Older</Button>}
              </div>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

const Actions = ({ restorable, deletable, ...props }: Props & { restorable: boolean; deletable: boolean }) => (
  <>
    {restorable && !props.version.deleted && !props.version.latest && (
      <IconButton
        icon={History}
        label="Restore this version"
        onClick={() => openDialog(<Restore source={refOf(props)} version={props.version} />)}
      />
    )}
    {!props.version.deleted && (
      <IconButton icon={Download} label="Download this version" onClick={() => download(refOf(props))} />
    )}
    {deletable && <IconButton icon={Trash2} label="Delete this version" onClick={() => openDialog(<Delete {...props} />)} />}
  </>
);

const Delete = (props: Props) => (
  <FormDialog
    title="Delete this version"
    submit="Delete"
    done="The version was deleted."
    confirm={baseName(props.object.key)}
    onSubmit={async () => void (await deleteObject(refOf(props)))}
  >
    <p>
      The {props.version.deleted ? "delete marker" : "version"} of {instant(props.version.modified)} is removed. This cannot be
      undone.
    </p>
  </FormDialog>
);
