import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

const labels = { off: "Off", enabled: "Enabled", suspended: "Suspended" };

export const Versioning = ({ bucket }: BucketProps) => (
  <Property
    title="Versioning"
    about="Keeps overwritten and deleted objects."
    editor={!bucket.object_lock && !bucket.usage?.retains && editing(bucket, Editor)}
  >
    <Facts
      rows={[["State", <Badge tone={bucket.versioning === "enabled" ? "good" : "plain"}>{labels[bucket.versioning]}</Badge>]]}
    />
  </Property>
);

const Editor = ({ bucket }: BucketProps) =>
  bucket.versioning === "enabled" ? (
    <FormDialog
      title="Suspend versioning"
      submit="Suspend"
      done="Versioning is suspended."
      onSubmit={() => changeBucket(bucket, { versioning: "suspended" })}
    >
      <p>Existing versions are kept. Objects that are written from now on can be overwritten and deleted for good.</p>
    </FormDialog>
  ) : (
    <FormDialog
      title="Enable versioning"
      submit="Enable"
      done="Versioning is enabled."
      onSubmit={() => changeBucket(bucket, { versioning: "enabled" })}
    >
      <p>
        Every overwrite and delete keeps the previous version, which uses space until you or a lifecycle rule remove it.
        Versioning can later be suspended, but not removed.
      </p>
    </FormDialog>
  );
