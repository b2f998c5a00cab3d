import { may } from "../../api/caller";
import { parseBytes } from "../../api/parse";
import { get, v1 } from "../../api/rest";
import type { Bucket, Schema } from "../../api/types";
import { bytes, count, exactBytes } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { describeQuota, Limit, UserQuota } from "../../ui/Limit";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export function Quota({ bucket }: BucketProps) {
  const { usage } = bucket;
  const { data: owner } = useQuery(bucket.owner, (signal) => loadOwner(bucket, signal), 15_000);
  return (
    <Property
      title="Quota"
      about={bucket.backend ? "Limits the copies, not the backend." : "Writes are refused above these limits."}
      editor={may("Administer") && editing(bucket, Editor)}
    >
      <Facts
        rows={[
          ["Size", <Limit used={(usage?.bytes ?? 0) + (usage?.upload_bytes ?? 0)} limit={bucket.quota_bytes} format={bytes} />],
          ["Objects", <Limit used={usage?.objects ?? 0} limit={bucket.quota_objects} format={count} />],
          ["All buckets of the owner", owner && describeQuota(owner) && <UserQuota of={owner} />],
        ]}
      />
    </Property>
  );
}

/** The bucket's owner with their quota, if the user may see it. */
async function loadOwner({ owner, owner_name }: Bucket, signal: AbortSignal) {
  if (owner_name && may("ViewUsers")) return get<Schema["User"]>(v1`/users/${owner_name}`, signal);
  const caller = await get<Schema["Caller"]>(v1`/whoami`, signal);
  return caller.id === owner ? caller : undefined;
}

const save = async (bucket: Bucket, form: Values) =>
  changeBucket(bucket, { quota_bytes: await parseBytes(form.text("bytes")), quota_objects: Number(form.text("objects")) });

const Editor = ({ bucket }: BucketProps) => (
  <FormDialog title="Edit the quota" submit="Save" done="The quota was changed." onSubmit={(form) => save(bucket, form)}>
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
