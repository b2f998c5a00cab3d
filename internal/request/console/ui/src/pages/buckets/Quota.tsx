import { may } from "../../api/caller";
import { bytes, count, exactBytes, parseBytes } from "../../lib/format";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { fullness, Meter } from "../../ui/Status";
import { changeBucket, Property, type BucketProps } from "./Property";

export function Quota({ bucket }: BucketProps) {
  const { usage } = bucket;
  return (
    <Property
      title="Quota"
      about={bucket.backend ? "Limits the copies, not the backend." : "Writes are refused above these limits."}
      editor={may("Administer") && <Editor bucket={bucket} />}
    >
      <Facts
        rows={[
          ["Size", <Limit used={(usage?.bytes ?? 0) + (usage?.upload_bytes ?? 0)} limit={bucket.quota_bytes} format={bytes} />],
          ["Objects", <Limit used={usage?.objects ?? 0} limit={bucket.quota_objects} format={count} />],
        ]}
      />
    </Property>
  );
}

function Limit({ used, limit, format }: { used: number; limit?: number; format: (n: number) => string }) {
  if (!limit) return <>No limit</>;
  return (
    <div class="progress">
      {format(used)} of {format(limit)}
      <Meter label="Quota in use" share={used / limit} tone={fullness(used / limit)} />
    </div>
  );
}

const Editor = ({ bucket }: BucketProps) => (
  <FormDialog
    title="Edit the quota"
    submit="Save"
    done="The quota was changed."
    onSubmit={async (form) =>
      changeBucket(bucket, { quota_bytes: parseBytes(form.text("bytes") || "0"), quota_objects: Number(form.text("objects")) })
    }
  >
    <Field
      label="Size limit"
      name="bytes"
      placeholder="No limit"
      defaultValue={bucket.quota_bytes ? exactBytes(bucket.quota_bytes) : ""}
      help="Such as 500 GiB. All versions and open uploads count."
    />
    <Field
      label="Object limit"
      name="objects"
      type="number"
      min={0}
      placeholder="No limit"
      defaultValue={String(bucket.quota_objects ?? "")}
    />
  </FormDialog>
);
