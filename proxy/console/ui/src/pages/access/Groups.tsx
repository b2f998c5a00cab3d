import { UsersRound } from "lucide-preact";
import { useState } from "preact/hooks";
import { v1 } from "../../api/rest";
import { session } from "../../api/session";
import { newRecord, storedRecord, type Stored } from "../../api/stored";
import type { Schema } from "../../api/types";
import { Editing } from "../../ui/Editing";
import { Check, Choices, Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { Empty } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { loadDirectory, named, nameField, namesOf, policyMeanings, type Directory } from "./directory";
import { EditButton, Names, RemoveButton } from "./Rows";

export function Groups({ directory }: { directory: Directory }) {
  if (directory.groups.length === 0)
    return (
      <Empty icon={UsersRound} title="No groups yet">
        A group gives the same policies to all its members.
      </Empty>
    );
  return (
    <Table
      label="Groups"
      rows={directory.groups}
      id={(group) => group.name}
      columns={[
        {
          title: "Group",
          kind: "main",
          cell: (group) => (
            <>
              <span class="strong">{group.name}</span> {group.disabled && <Badge tone="bad">Disabled</Badge>}
            </>
          ),
        },
        { title: "Policies", optional: true, cell: (group) => <Names names={group.policies} /> },
        { title: "Members", cell: (group) => <Names names={group.members} /> },
        {
          title: "Actions",
          kind: "narrow",
          cell: (group) => (
            <>
              <EditButton
                name={group.name}
                editor={
                  <Editing load={(signal) => readGroup(group.name, signal)}>{(loaded) => <GroupEditor {...loaded} />}</Editing>
                }
              />
              <RemoveButton
                name={group.name}
                path={() => v1`/groups/${group.name}`}
                effect="Only a group without members can be removed."
              />
            </>
          ),
        },
      ]}
    />
  );
}

async function readGroup(name: string, signal: AbortSignal) {
  const directory = await loadDirectory(signal);
  return { directory, stored: storedRecord(v1`/groups/${name}`, named(directory.groups, name)) };
}

export function GroupEditor({ directory, stored }: { directory: Directory; stored?: Stored<Schema["Group"]> }) {
  const group = stored?.value;
  const [disabling, setDisabling] = useState(false);
  const locksOut = disabling && group?.members.includes(session.value!.user);
  return (
    <FormDialog
      title={group ? `Edit ${group.name}` : "Create a group"}
      submit="Save"
      done="The group was saved."
      confirm={locksOut ? group?.name : undefined}
      onSubmit={async (form) =>
        (stored ?? newRecord(v1`/groups/${form.text("name")}`)).write("PUT", {
          policies: group && !form.changed("policies") ? group.policies : form.all("policies"),
          disabled: form.has("disabled"),
        })
      }
    >
      {!group && <Field {...nameField} />}
      <Choices
        label="Policies"
        name="policies"
        all={namesOf(directory.policies)}
        about={policyMeanings}
        chosen={group?.policies ?? []}
      />
      <Check
        name="disabled"
        label="Disabled"
        help="Its members are denied everything."
        defaultChecked={group?.disabled}
        onChange={(event) => setDisabling(event.currentTarget.checked)}
      />
      {locksOut && (
        <Notice tone="warn">You are a member, so this locks you out at once. Only another administrator can undo it.</Notice>
      )}
      <p class="muted">To add a member, edit the user.</p>
    </FormDialog>
  );
}
