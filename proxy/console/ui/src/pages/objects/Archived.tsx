import { restoreArchived, type Stub } from "../../api/archive";
import type { ObjectRef } from "../../api/objects";
import { sentence } from "../../lib/format";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";

/** Takes the place of the preview while an object's data is only in the archive. */
export function Archived({ object, stub }: { object: ObjectRef; stub: Stub }) {
  if (stub.state === "restoring")
    return (
      <Notice tone="info" title="This object is being restored">
        It can be read once its data is back from the archive.
      </Notice>
    );
  const action = <Button onClick={() => openDialog(<Restore object={object} />)}>Restore</Button>;
  return stub.state === "failed" ? (
    <Notice tone="bad" title="The last restore failed" action={action}>
      {stub.error && sentence(stub.error)} Repair the copy in the archive, and restore it again.
    </Notice>
  ) : (
    <Notice tone="info" title="This object is archived" action={action}>
      Restore it to read it.
    </Notice>
  );
}

const Restore = ({ object }: { object: ObjectRef }) => (
  <FormDialog
    title="Restore from the archive"
    submit="Restore"
    done="The restore was requested."
    onSubmit={(form) => restoreArchived(object, Number(form.text("days")))}
  >
    <Field label="Days" name="days" type="number" min={1} required defaultValue="7" help="How long the object stays readable." />
  </FormDialog>
);
