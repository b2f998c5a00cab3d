import { useState } from "preact/hooks";
import { Field, Select } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export const ObjectLock = ({ bucket }: BucketProps) => (
  <Property title="Object Lock" about="Prevents versions from being deleted." editor={editing(bucket, Editor)}>
    <Facts
      rows={[
        ["State", bucket.object_lock ? <Badge tone="good">Enabled</Badge> : <Badge>Off</Badge>],
        ["Default retention", bucket.object_lock === "enabled" ? "None" : bucket.object_lock],
      ]}
    />
  </Property>
);

const modes: Record<string, [label: string, effect: string]> = {
  enabled: ["None", "Clients set a retention or a legal hold on each object."],
  governance: ["Governance", "Only users who may bypass governance can delete a new version during the period."],
  compliance: ["Compliance", "Nobody, not even root, can delete a new version during the period."],
};

function Editor({ bucket }: BucketProps) {
  const [initial = "enabled", period = "30", unit = "days"] = bucket.object_lock?.split(" ") ?? [];
  const [mode, setMode] = useState(initial);
  return (
    <FormDialog
      title="Edit Object Lock"
      submit="Save"
      done="Object Lock was changed."
      confirm={!bucket.object_lock || mode === "compliance" ? bucket.name : undefined}
      onSubmit={(form) =>
        changeBucket(bucket, {
          versioning: bucket.versioning === "enabled" ? undefined : "enabled",
          object_lock: mode === "enabled" ? mode : `${mode} ${form.text("period")} ${form.text("unit")}`,
        })
      }
    >
      {!bucket.object_lock && (
        <Notice tone="warn">This enables Object Lock and versioning. Neither can be turned off again.</Notice>
      )}
      <Select
        label="Default retention"
        initial={mode}
        onChoose={setMode}
        options={Object.entries(modes).map(([value, [label]]) => [value, label])}
        help={modes[mode]?.[1]}
      />
      {mode !== "enabled" && (
        <div class="pair">
          <Field label="Period" name="period" type="number" min={1} required defaultValue={period} />
          <Select
            label="Unit"
            name="unit"
            initial={unit.startsWith("year") ? "years" : "days"}
            options={[
              ["days", "Days"],
              ["years", "Years"],
            ]}
          />
        </div>
      )}
    </FormDialog>
  );
}
