import { get, v1 } from "../../api/rest";
import { newRecord, storedRecord, type Stored } from "../../api/stored";
import type { Schema } from "../../api/types";
import { allow, policyOf } from "../../lib/policy";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { PolicyEditor } from "../../ui/PolicyEditor";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { nameField, namesOf, type Directory } from "./directory";
import { EditButton, Names, RemoveButton } from "./Rows";

type Policy = Schema["PolicyDocument"];

const templates = {
  "Read one bucket": policyOf(
    allow(["ListBucket", "ListBucketVersions", "GetObject", "GetObjectVersion", "GetObjectTagging"], "BUCKET", "BUCKET/*"),
  ),
  "Full access to one bucket": policyOf(allow(["*"], "BUCKET", "BUCKET/*")),
};

const textOf = (policy: Policy) => JSON.stringify(policy.document, null, 2);

export const Policies = ({ directory }: { directory: Directory }) => (
  <Table
    label="Policies"
    rows={directory.policies}
    id={(policy) => policy.name}
    columns={[
      {
        title: "Policy",
        kind: "main",
        cell: (policy) => (
          <button class="item row" onClick={() => openDialog(<Viewer policy={policy} />)}>
            {policy.name} {policy.canned && <Badge>Built in</Badge>}
          </button>
        ),
      },
      {
        title: "Attached to",
        optional: true,
        cell: (policy) => (
          <Names
            names={namesOf([...directory.users, ...directory.groups].filter((holder) => holder.policies.includes(policy.name)))}
          />
        ),
      },
      {
        title: "Actions",
        kind: "narrow",
        cell: (policy) =>
          !policy.canned && (
            <>
              <EditButton
                name={policy.name}
                editor={
                  <Editing load={(signal) => readPolicy(policy.name, signal)}>
                    {(stored) => <NamedPolicyEditor stored={stored} />}
                  </Editing>
                }
              />
              <RemoveButton
                name={policy.name}
                path={() => v1`/policies/${policy.name}`}
                effect="Only a policy that no user or group has can be removed."
              />
            </>
          ),
      },
    ]}
  />
);

function Viewer({ policy }: { policy: Policy }) {
  return (
    <Modal title={policy.name} kind="wide" onClose={useClose()}>
      <pre tabIndex={0}>{textOf(policy)}</pre>
    </Modal>
  );
}

async function readPolicy(name: string, signal: AbortSignal) {
  const path = v1`/policies/${name}`;
  return storedRecord(path, await get<Policy>(path, signal));
}

export const NamedPolicyEditor = ({ stored }: { directory?: Directory; stored?: Stored<Policy> }) => (
  <FormDialog
    title={stored ? `Edit ${stored.value.name}` : "Create a policy"}
    wide
    submit="Save"
    done="The policy was saved."
    onSubmit={async (form) => (stored ?? newRecord(v1`/policies/${form.text("name")}`)).write("PUT", form.text("document"))}
  >
    {!stored && <Field {...nameField} />}
    <PolicyEditor initial={stored ? textOf(stored.value) : ""} templates={templates} />
  </FormDialog>
);
