import { change, v1 } from "../../api/rest";
import { href, navigate } from "../../app/router";
import { Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { PolicyField } from "./Redundancy";

const nameRule = "3 to 63 lower-case letters, digits, dots and hyphens. It starts and ends with a letter or digit.";

/** The rule for a field that takes the name of a bucket. */
export const bucketName = { pattern: "[a-z0-9][a-z0-9.\\-]{1,61}[a-z0-9]", title: nameRule };

async function create(form: Values) {
  const result = await change("POST", v1`/buckets`, { name: form.text("name"), policy: form.text("policy") });
  navigate(href("buckets", form.text("name")));
  return result;
}

export const CreateBucket = () => (
  <FormDialog title="Create a bucket" submit="Create" done="The bucket was created." onSubmit={create}>
    <Field label="Name" name="name" required {...bucketName} help={nameRule} />
    <PolicyField current="" />
  </FormDialog>
);
