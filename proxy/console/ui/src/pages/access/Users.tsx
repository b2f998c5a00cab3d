import { Ban, CirclePlay } from "lucide-preact";
import { useState } from "preact/hooks";
import { may } from "../../api/caller";
import { hasStatus } from "../../api/errors";
import { unlessRefused } from "../../api/objects";
import { checkBucketName, parseBytes } from "../../api/parse";
import { change, get, v1 } from "../../api/rest";
import { session } from "../../api/session";
import { storedRecord, type Stored } from "../../api/stored";
import type { Schema } from "../../api/types";
import { exactBytes } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { openDialog, openSecret } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { Check, Choices, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { describeQuota } from "../../ui/Limit";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { bucketName } from "../buckets/CreateBucket";
import { disabledGroups, loadDirectory, named, nameField, namesOf, policyMeanings, type Directory } from "./directory";
import { NewSecret } from "./Keys";
import { EditButton, Names, RemoveButton } from "./Rows";
import { UserDetail } from "./UserDetail";

export const Users = ({ directory }: { directory: Directory }) => (
  <Table
    label="Users"
    rows={directory.users}
    id={(user) => user.name}
    columns={[
      {
        title: "User",
        kind: "main",
        cell: (user) => (
          <div class="row">
            <span class="avatar" aria-hidden="true">
              {user.name.charAt(0)}
            </span>
            <div>
              <p class="row wrap">
                <button class="item name" onClick={() => openDialog(<UserDetail name={user.name} directory={directory} />)}>
                  {user.name}
                </button>
                {user.disabled ? <Badge tone="bad">Disabled</Badge> : user.signed_in && <Badge tone="good">Signed in</Badge>}
                {disabledGroups(directory, user).length > 0 && <Badge tone="bad">Group disabled</Badge>}
              </p>
              <p class="muted small">
                {[user.display_name !== user.name && user.display_name, user.email].filter(Boolean).join(" · ")}
              </p>
            </div>
          </div>
        ),
      },
      {
        title: "Policies",
        optional: true,
        cell: (user) =>
          user.name === "root" ? (
            <Badge tone="info">Full access</Badge>
          ) : (
            <Names names={[...user.policies, ...Object.keys(user.inline ?? {}).map((name) => `${name} (inline)`)]} />
          ),
      },
      { title: "Groups", optional: true, cell: (user) => <Names names={user.groups} /> },
      { title: "Quota", optional: true, cell: (user) => describeQuota(user) || <span class="muted">No limit</span> },
      { title: "Keys", kind: "number", cell: (user) => user.keys.length },
      {
        title: "Actions",
        kind: "narrow",
        cell: (user) =>
          user.name !== "root" && (
            <>
              {!user.provider && (
                <EditButton
                  name={user.name}
                  editor={
                    <Editing load={(signal) => readUser(user.name, signal)}>{(loaded) => <UserEditor {...loaded} />}</Editing>
                  }
                />
              )}
              {may("Administer") && <ToggleButton user={user} />}
              <RemoveButton
                name={user.name}
                path={() => v1`/users/${user.name}`}
                effect={
                  user.provider
                    ? "The user's sessions and access keys stop working at once, but they can sign in again, as a new user. To keep them out, disable them instead."
                    : "The user's access keys stop working at once. Root becomes the owner of the user's buckets and objects."
                }
              />
            </>
          ),
      },
    ]}
  />
);

function ToggleButton({ user: { name, disabled } }: { user: Schema["User"] }) {
  const verb = disabled ? "Enable" : "Disable";
  const self = name === session.value?.user;
  const dialog = (
    <FormDialog
      title={`${verb} ${name}`}
      submit={verb}
      done={`${name} is ${verb.toLowerCase()}d.`}
      confirm={self ? name : undefined}
      onSubmit={async () => change("PATCH", v1`/users/${name}`, { disabled: !disabled })}
    >
      <p>
        {disabled
          ? "The user can sign in and use their access keys again."
          : "The user's access keys, sessions and shared links stop working at once. Their buckets and policies are kept."}
        {self && " You are signed in as this user."}
      </p>
    </FormDialog>
  );
  return <IconButton icon={disabled ? CirclePlay : Ban} label={`${verb} ${name}`} onClick={() => openDialog(dialog)} />;
}

const exists = (bucket: string) => get(v1`/buckets/${bucket}`).then(() => true, unlessRefused);

/** Makes a user the owner of a new bucket, or lets them read and write one that exists. */
async function giveBucket(user: string, name: string, share: boolean) {
  try {
    await change("POST", v1`/buckets`, { name });
  } catch (error) {
    if (!share || !hasStatus(error, 409)) throw error;
    return change("POST", v1`/buckets/${name}/grants`, { user, read: true, write: true });
  }
  return change("PATCH", v1`/buckets/${name}`, { owner: user });
}

async function readUser(name: string, signal: AbortSignal) {
  const directory = await loadDirectory(signal);
  return { directory, stored: storedRecord(v1`/users/${name}`, named(directory.users, name)) };
}

export function UserEditor({ directory, stored }: { directory: Directory; stored?: Stored<Schema["User"]> }) {
  const user = stored?.value;
  const [taken, setTaken] = useState("");
  async function save(form: Values) {
    const fields = {
      display_name: form.text("display_name") || (user?.name ?? form.text("name")),
      email: form.text("email"),
      policies: form.all("policies"),
      groups: form.all("groups"),
    };
    if (stored) {
      const quota = {
        quota_bytes: await parseBytes(form.text("quota_bytes")),
        quota_objects: Number(form.text("quota_objects")),
      };
      const edits = Object.entries({ ...fields, ...quota }).filter(([name]) => form.changed(name));
      return stored.write("PATCH", Object.fromEntries(edits));
    }
    const bucket = form.text("bucket");
    if (bucket) await checkBucketName(bucket);
    if (bucket && !form.has("share") && (await exists(bucket))) {
      setTaken(bucket);
      throw new Error(`The bucket ${bucket} exists. Choose another name, or confirm that the user may use it.`);
    }
    const result = await change<Schema["UserCreated"]>("POST", v1`/users`, { name: form.text("name"), ...fields });
    const shown = { ...result.data, user: result.data.name };
    try {
      const given = bucket ? await giveBucket(shown.user, bucket, form.has("share")) : undefined;
      openSecret(<NewSecret {...shown} bucket={bucket} warnings={given?.warnings} />);
    } catch (error) {
      // The user exists by now, and this is the only time that their secret key can be shown.
      openSecret(<NewSecret {...shown} problem={`${shown.user} has no access to ${bucket} yet: ${(error as Error).message}`} />);
    }
    return result;
  }
  return (
    <FormDialog
      title={user ? `Edit ${user.name}` : "Create a user"}
      submit={user ? "Save" : "Create"}
      done={user && "The user was saved."}
      onSubmit={save}
    >
      {!user && <Field {...nameField} />}
      {!user && (
        <Field
          label="Bucket"
          name="bucket"
          placeholder="Optional"
          {...bucketName}
          help="It is created, and belongs to the user."
          onInput={() => setTaken("")}
        />
      )}
      {taken && <Check name="share" label={`Let the user read, write and delete all objects in ${taken}`} />}
      <div class="pair">
        <Field label="Display name" name="display_name" placeholder="Optional" defaultValue={user?.display_name} />
        <Field label="Email" name="email" type="email" placeholder="Optional" defaultValue={user?.email} />
      </div>
      {user && (
        <div class="pair">
          <Field
            label="Size limit"
            name="quota_bytes"
            placeholder="No limit"
            defaultValue={user.quota_bytes ? exactBytes(user.quota_bytes) : ""}
            help="For all their buckets, such as 500 GiB."
          />
          <Field
            label="Object limit"
            name="quota_objects"
            type="number"
            min={0}
            placeholder="No limit"
            defaultValue={String(user.quota_objects ?? "")}
          />
        </div>
      )}
      <Choices
        label="Policies"
        name="policies"
        all={namesOf(directory.policies)}
        about={policyMeanings}
        chosen={user?.policies ?? ["ownbuckets"]}
      />
      {directory.groups.length > 0 && (
        <Choices
          label="Groups"
          name="groups"
          all={namesOf(directory.groups)}
          about={new Map(directory.groups.map(({ name, disabled }) => [name, disabled ? "Disabled: denies everything" : ""]))}
          chosen={user?.groups ?? []}
        />
      )}
    </FormDialog>
  );
}
