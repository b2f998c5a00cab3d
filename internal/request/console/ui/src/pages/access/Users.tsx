import { change, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { openDialog } from "../../ui/Dialog";
import { Choices, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { nameField, namesOf, type Directory } from "./directory";
import { NewSecret } from "./Keys";
import { EditButton, Names, RemoveButton } from "./Rows";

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
              <p class="strong">{user.name}</p>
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
      { title: "Keys", kind: "number", cell: (user) => user.keys.length },
      {
        title: "Actions",
        kind: "narrow",
        cell: (user) =>
          user.name !== "root" && (
            <>
              <EditButton name={user.name} editor={<UserEditor directory={directory} user={user} />} />
              <RemoveButton
                name={user.name}
                path={() => v1`/users/${user.name}`}
                effect="The user's access keys stop working at once. Root becomes the owner of the user's buckets and objects."
              />
            </>
          ),
      },
    ]}
  />
);

export function UserEditor({ directory, user }: { directory: Directory; user?: Schema["User"] }) {
  async function save(form: Values) {
    const fields = {
      display_name: form.text("display") || undefined,
      email: form.text("email"),
      policies: form.all("policies"),
      groups: form.all("groups"),
    };
    if (user) return change("PATCH", v1`/users/${user.name}`, fields);
    const result = await change<Schema["UserCreated"]>("POST", v1`/users`, { name: form.text("name"), ...fields });
    openDialog(<NewSecret {...result.data} user={result.data.name} />);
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
      <div class="pair">
        <Field label="Display name" name="display" placeholder="Optional" defaultValue={user?.display_name} />
        <Field label="Email" name="email" type="email" placeholder="Optional" defaultValue={user?.email} />
      </div>
      <Choices label="Policies" name="policies" all={namesOf(directory.policies)} chosen={user?.policies ?? ["ownbuckets"]} />
      {directory.groups.length > 0 && (
        <Choices label="Groups" name="groups" all={namesOf(directory.groups)} chosen={user?.groups ?? []} />
      )}
    </FormDialog>
  );
}
