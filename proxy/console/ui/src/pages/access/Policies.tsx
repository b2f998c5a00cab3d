import { change, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { allow, policyOf } from "../../lib/policy";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { PolicyEditor } from "../../ui/PolicyEditor";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { nameField, namesOf, unused, type Directory } from "./directory";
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
              <EditButton name={policy.name} editor={<NamedPolicyEditor directory={directory} policy={policy} />} />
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

export const NamedPolicyEditor = ({ directory, policy }: { directory: Directory; policy?: Policy }) => (
  <FormDialog
    title={policy ? `Edit ${policy.name}` : "Create a policy"}
    wide
    submit="Save"
    done="The policy was saved."
    onSubmit={async (form) =>
      change("PUT", v1`/policies/${policy?.name ?? unused(form.text("name"), directory.policies)}`, form.text("document"))
    }
  >
    {!policy && <Field {...nameField} />}
    <PolicyEditor initial={policy ? textOf(policy) : ""} templates={templates} />
  </FormDialog>
);
