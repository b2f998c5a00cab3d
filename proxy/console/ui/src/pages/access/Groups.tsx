import { UsersRound } from "lucide-preact";
import { change, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { Choices, Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Empty } from "../../ui/States";
import { Table } from "../../ui/Table";
import { nameField, namesOf, policyMeanings, unused, type Directory } from "./directory";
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
        { title: "Group", kind: "main", cell: (group) => <span class="strong">{group.name}</span> },
        { title: "Policies", optional: true, cell: (group) => <Names names={group.policies} /> },
        { title: "Members", cell: (group) => <Names names={group.members} /> },
        {
          title: "Actions",
          kind: "narrow",
          cell: (group) => (
            <>
              <EditButton name={group.name} editor={<GroupEditor directory={directory} group={group} />} />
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

export const GroupEditor = ({ directory, group }: { directory: Directory; group?: Schema["Group"] }) => (
  <FormDialog
    title={group ? `Edit ${group.name}` : "Create a group"}
    submit="Save"
    done="The group was saved."
    onSubmit={async (form) =>
      change("PUT", v1`/groups/${group?.name ?? unused(form.text("name"), directory.groups)}`, { policies: form.all("policies") })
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
    <p class="muted">To add a member, edit the user.</p>
  </FormDialog>
);
