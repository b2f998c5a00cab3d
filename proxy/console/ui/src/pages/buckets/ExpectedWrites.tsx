import { dateTime } from "../../lib/format";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export const ExpectedWrites = ({ bucket }: BucketProps) => (
  <Property title="Expected writes" about="Warns when a backup or another writer has stopped." editor={editing(bucket, Editor)}>
    <Facts
      rows={[
        ["Warns after", bucket.expect_write ? `${bucket.expect_write} without a write` : <Badge>Off</Badge>],
        [
          "No write since",
          bucket.last_write && (
            <>
              {dateTime(bucket.last_write)} {bucket.write_overdue && <Badge tone="bad">Overdue</Badge>}
            </>
          ),
        ],
      ]}
    />
  </Property>
);

const Editor = ({ bucket }: BucketProps) => (
  <FormDialog
    title="Edit expected writes"
    submit="Save"
    done="The period was changed."
    onSubmit={(form) => changeBucket(bucket, { expect_write: form.text("period") || "off" })}
  >
    <Field
      label="Period"
      name="period"
      placeholder="Off"
      defaultValue={bucket.expect_write ?? ""}
      help="Such as 26h for a daily backup. It counts from the last write."
    />
  </FormDialog>
);
