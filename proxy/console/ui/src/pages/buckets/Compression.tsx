import { Select } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

export const Compression = ({ bucket }: BucketProps) => (
  <Property title="Compression" about="Stores new objects in less space." editor={editing(bucket, Editor)}>
    <Facts rows={[["State", bucket.compression ? <Badge tone="good">{bucket.compression}</Badge> : <Badge>Off</Badge>]]} />
  </Property>
);

const Editor = ({ bucket }: BucketProps) => (
  <FormDialog
    title="Edit compression"
    submit="Save"
    done="Compression was changed."
    onSubmit={(form) => changeBucket(bucket, { compression: form.text("compression") as "zstd" | "off" })}
  >
    <Select
      label="Compression"
      name="compression"
      initial={bucket.compression ?? "off"}
      options={[
        ["off", "Off"],
        ["zstd", "zstd"],
      ]}
      help="It applies to new writes. Clients read what they wrote."
    />
  </FormDialog>
);
