import { href, navigate } from "../../app/router";
import { Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";

async function open(form: Values) {
  const folder = form.raw("folder");
  navigate(href("objects", form.text("bucket"), { prefix: folder && !folder.endsWith("/") ? folder + "/" : folder }));
}

/** For a user who may read a bucket or a folder, but not list what contains it. */
export const OpenLocation = ({ bucket }: { bucket?: string }) => (
  <FormDialog title="Open by name" submit="Open" onSubmit={open}>
    <Field label="Bucket" name="bucket" required defaultValue={bucket} />
    <Field label="Folder" name="folder" help="Needed only if your access is limited to one folder." />
  </FormDialog>
);
