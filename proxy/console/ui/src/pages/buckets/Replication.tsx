import { useState } from "preact/hooks";
import { may } from "../../api/caller";
import { change, get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { count, duration, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { openDialog } from "../../ui/Dialog";
import { Field, Select } from "../../ui/Field";
import { SecretField } from "../../ui/SecretField";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export const Replication = ({ bucket }: BucketProps) => (
  <Property
    title="Replication"
    about="Keeps a copy in another ais cluster or S3 store."
    editor={may("Administer") && editing(bucket, Editor)}
  >
    {bucket.replicate ? <Status bucket={bucket} /> : <Facts rows={[["State", <Badge>Off</Badge>]]} />}
    {bucket.replicate && may("Administer") && (
      <button class="link" onClick={() => openDialog(editing(bucket, Stop))}>
        Stop replicating
      </button>
    )}
  </Property>
);

const states = {
  synced: ["good", "In sync"],
  syncing: ["info", "Catching up"],
  incomplete: ["warn", "Incomplete"],
  failing: ["bad", "Failing"],
} as const;

const modes = { versions: "All versions", current: "Current objects" };

function Status({ bucket }: BucketProps) {
  const query = useQuery(
    bucket.name,
    (signal) => get<Schema["ReplicationStatus"]>(v1`/buckets/${bucket.name}/replication`, signal),
    3000,
  );
  return (
    <Loaded query={query}>
      {(status) => (
        <>
          <Facts
            rows={[
              ["State", <Badge tone={states[status.state][0]}>{states[status.state][1]}</Badge>],
              ["Destination", status.destination],
              ["Copies", status.mode && modes[status.mode] + (status.two_way ? ", in both directions" : "")],
              ["Lag", duration(status.lag_seconds)],
              ["Changes waiting", status.pending > 0 && count(status.pending) + (status.pending_more ? " or more" : "")],
            ]}
          />
          {status.last_error && status.state === "failing" && <Notice tone="bad">{sentence(status.last_error)}</Notice>}
          {status.data_lost && (
            <Notice tone="warn">This cluster has lost data. The destination may hold the only copy of some objects.</Notice>
          )}
          {status.prune_needed && (
            <Notice tone="warn">
              The destination may still hold objects that were deleted here. A replicate job with the option prune removes them.
            </Notice>
          )}
          <Objects title="Failed objects" objects={status.failed} />
          <Objects title="Skipped objects" objects={status.skipped} />
        </>
      )}
    </Loaded>
  );
}

const Objects = ({ title, objects }: { title: string; objects?: { name: string; reason?: string }[] }) =>
  objects?.length ? (
    <details>
      <summary>{title}</summary>
      <pre tabIndex={0}>{objects.map(({ name, reason }) => `${name}: ${reason ?? ""}`).join("\n")}</pre>
    </details>
  ) : null;

const newRemote = "/new";

function Editor({ bucket }: BucketProps) {
  const query = useQuery("remotes", (signal) => get<Schema["RemoteList"]>(v1`/remotes`, signal));
  const [current, ...path] = bucket.replicate?.split("/") ?? [];
  const [choice, setChoice] = useState(current);
  const remote = choice ?? query.data?.remotes[0]?.name ?? newRemote;

  async function save(form: Values) {
    const name = remote === newRemote ? form.text("remote") : remote;
    if (remote === newRemote) {
      await change("POST", v1`/remotes`, {
        name,
        url: form.text("url"),
        access_key: form.text("access"),
        secret_key: form.raw("secret"),
      });
      setChoice(name); // it exists now, also if the next step fails
    }
    return changeBucket(bucket, { replicate: `${name}/${form.text("destination")}` });
  }

  return (
    <FormDialog title="Edit replication" submit="Save" done="Replication is set up." disabled={!query.data} onSubmit={save}>
      <p>
        Existing objects and all later writes and deletes go to the destination, and replace objects with the same keys there.
      </p>
      <Loaded query={query}>
        {({ remotes }) => (
          <Select
            key={remotes.length}
            label="Remote"
            initial={remote}
            onChoose={setChoice}
            options={[
              ...remotes.map(({ name, url }): [string, string] => [name, `${name} (${url})`]),
              [newRemote, "Add a remote…"],
            ]}
          />
        )}
      </Loaded>
      {query.data && remote === newRemote && (
        <div class="pair">
          <Field label="Remote name" name="remote" required />
          <Field label="URL" name="url" type="url" required placeholder="https://s3.example.org" />
          <Field label="Access key" name="access" required />
          <SecretField />
        </div>
      )}
      <Field
        label="Destination bucket"
        name="destination"
        required
        defaultValue={path.join("/")}
        help="BUCKET or BUCKET/PREFIX. The bucket must exist on the remote."
      />
    </FormDialog>
  );
}

const Stop = ({ bucket }: BucketProps) => (
  <FormDialog
    title="Stop replicating"
    submit="Stop"
    done="Replication has stopped."
    confirm={bucket.name}
    onSubmit={() => changeBucket(bucket, { replicate: "" })}
  >
    <p>
      The objects at <code>{bucket.replicate}</code> stay, but are no longer updated.
    </p>
  </FormDialog>
);
