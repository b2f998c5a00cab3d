import { FolderOpen, Trash2 } from "lucide-preact";
import { change, get, v1 } from "../../api/rest";
import type { Bucket } from "../../api/types";
import { href, navigate } from "../../app/router";
import { bytes, count, dateTime, plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Check } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { PageHeader, Stat } from "../../ui/Layout";
import { Saving } from "../../ui/Saving";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { AccessPolicy } from "./AccessPolicy";
import { Backend, CacheStats } from "./Backend";
import { Compression } from "./Compression";
import { Cors } from "./Cors";
import { Encryption } from "./Encryption";
import { ExpectedWrites } from "./ExpectedWrites";
import { Lifecycle } from "./Lifecycle";
import { Notifications } from "./Notifications";
import { ObjectLock } from "./ObjectLock";
import { OpenUploads } from "./OpenUploads";
import { Quota } from "./Quota";
import { Redundancy } from "./Redundancy";
import { Replication } from "./Replication";
import { Snapshots } from "./Snapshots";
import { Undo } from "./Undo";
import { Versioning } from "./Versioning";

export function BucketDetail({ name }: { name: string }) {
  const query = useQuery(name, (signal) => get<Bucket>(v1`/buckets/${name}`, signal), 5000);
  const current = query.data;
  return (
    <>
      <PageHeader title={name} about={current && <About bucket={current} />} back={["Buckets", href("buckets")]}>
        {current && (
          <Button icon={Trash2} onClick={() => openDialog(<DeleteBucket bucket={current} />)}>
            Delete bucket
          </Button>
        )}
        <a class="button primary" href={href("objects", name)}>
          <FolderOpen size={16} /> Browse objects
        </a>
      </PageHeader>
      <Loaded query={query}>
        {(bucket) => (
          <>
            {bucket.cache && <CacheStats usage={bucket.usage} cache={bucket.cache} />}
            {bucket.usage && !bucket.backend && (
              <div class="stats">
                <Stat label="Size" value={bytes(bucket.usage.bytes)}>
                  {bucket.usage.approximate ? "approximate at the moment" : "of all versions, before redundancy"}
                  <Saving of={bucket.usage} />
                </Stat>
                <Stat label="Objects" value={count(bucket.usage.objects)}>
                  current keys
                </Stat>
                <Stat label="Versions" value={count(bucket.usage.versions)}>
                  and {plural(bucket.usage.delete_markers, "delete marker")}
                </Stat>
                <Stat label="Open uploads" value={bytes(bucket.usage.upload_bytes)}>
                  <button class="link" onClick={() => openDialog(<OpenUploads bucket={name} />)}>
                    Show the uploads
                  </button>
                </Stat>
              </div>
            )}
            <div class="columns">
              <Redundancy bucket={bucket} />
              <Quota bucket={bucket} />
              <Compression bucket={bucket} />
              <ExpectedWrites bucket={bucket} />
              {bucket.backend ? (
                <Backend bucket={bucket} />
              ) : (
                <>
                  <Versioning bucket={bucket} />
                  <ObjectLock bucket={bucket} />
                </>
              )}
            </div>
            {!bucket.backend && <Undo bucket={bucket} />}
            {bucket.versioning === "enabled" && <Snapshots bucket={bucket} />}
            {!bucket.backend && <Lifecycle bucket={name} />}
            <div class="columns">
              <AccessPolicy bucket={name} />
              {!bucket.backend && <Replication bucket={bucket} />}
              <Encryption bucket={name} />
              <Cors bucket={name} />
              <Notifications bucket={name} />
              {!bucket.backend && <Backend bucket={bucket} />}
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

const About = ({ bucket }: { bucket: Bucket }) => (
  <>
    Created {dateTime(bucket.created)}
    {bucket.owner_name && ` · Owned by ${bucket.owner_name}`} {bucket.public && <Badge tone="warn">Public</Badge>}
  </>
);

const DeleteBucket = ({ bucket: { name, usage, backend, undo, object_lock } }: { bucket: Bucket }) => (
  <FormDialog
    title={`Delete ${name}`}
    submit="Delete"
    confirm={name}
    done="The bucket was deleted."
    onSubmit={async (form, signal) => {
      const reply = await change("DELETE", v1`/buckets/${name}`, undefined, { force: form.has("force") });
      if (!signal.aborted) navigate(href("buckets"));
      return reply;
    }}
  >
    <p>
      The bucket and its settings are removed.{" "}
      {undo && !object_lock ? `Undo keeps it for ${undo}, under “Removed buckets”.` : "This cannot be undone."}
    </p>
    {backend && <p>Only copies are deleted. The backend keeps its objects.</p>}
    <Check
      name="force"
      label="Also delete everything in it"
      help={
        usage &&
        `${plural(usage.versions, "object version")}, ${bytes(usage.bytes)}.${undo ? "" : " A job does this, and continues if you close the dialog."}`
      }
    />
  </FormDialog>
);
