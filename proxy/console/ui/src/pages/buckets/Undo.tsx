import { useState } from "preact/hooks";
import { may } from "../../api/caller";
import { hasStatus } from "../../api/errors";
import { parseSeconds } from "../../api/parse";
import { useQuery } from "../../lib/query";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export const Undo = ({ bucket }: BucketProps) => (
  <Property title="Undo" about="Protects what is overwritten or deleted, and then frees it." editor={editing(bucket, Editor)}>
    <Facts rows={[["Period", bucket.undo ? <Badge tone="good">{bucket.undo}</Badge> : <Badge>Off</Badge>]]} />
  </Property>
);

function Editor({ bucket }: BucketProps) {
  const current = bucket.undo ?? "";
  const [period, setPeriod] = useState(current);
  // A period that the cluster cannot read is refused on saving.
  const check = useQuery(period, async (signal) => (await parseSeconds(period, signal)) < (await parseSeconds(current, signal)));
  const shorter = !!check.data;
  const freesExisting = !current && period !== "" && bucket.versioning !== "off";
  return (
    <FormDialog
      title="Edit undo"
      submit="Save"
      done="Undo was changed."
      disabled={check.data === undefined && !hasStatus(check.error, 400)}
      confirm={shorter || freesExisting ? bucket.name : undefined}
      onSubmit={() => changeBucket(bucket, { undo: period || "off" })}
    >
      <Field
        label="Period"
        placeholder="Off"
        defaultValue={current}
        onInput={(event) => setPeriod(event.currentTarget.value.trim())}
        help={`Such as 7d or 12h. It enables versioning.${may("Administer") ? "" : " Only an administrator can shorten or end it."}`}
      />
      {freesExisting && <p>The existing noncurrent versions are freed after one period too.</p>}
      {shorter && <p>Versions that are protected now can then be lost for good.</p>}
    </FormDialog>
  );
}
