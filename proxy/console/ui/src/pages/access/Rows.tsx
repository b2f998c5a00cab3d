// What the rows of users, keys, groups and policies share.
import { Pencil, Trash2 } from "lucide-preact";
import type { ComponentChildren, VNode } from "preact";
import { may } from "../../api/caller";
import { change } from "../../api/rest";
import type { Parameters } from "../../api/sigv4";
import { IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Badge } from "../../ui/Status";

export const Names = ({ names }: { names: string[] }) =>
  names.length === 0 ? (
    <span class="muted">None</span>
  ) : (
    <div class="row wrap names">
      {names.map((name) => (
        <Badge key={name}>{name}</Badge>
      ))}
    </div>
  );

export const EditButton = ({ name, editor }: { name: string; editor: VNode }) =>
  may("Administer") && <IconButton icon={Pencil} label={`Edit ${name}`} onClick={() => openDialog(editor)} />;

interface Removal {
  name: string;
  path: () => string;
  effect: string;
  own?: boolean;
  /** Further fields of the dialog, and the parameters that they give. */
  children?: ComponentChildren;
  query?: (form: Values) => Parameters;
}

export function RemoveButton({ name, path, effect, own, children, query }: Removal) {
  const dialog = (
    <FormDialog
      title={`Remove ${name}`}
      submit="Remove"
      done={`${name} was removed.`}
      confirm={name}
      onSubmit={async (form) => change("DELETE", path(), undefined, query?.(form))}
    >
      <p>{effect}</p>
      {children}
    </FormDialog>
  );
  return (own || may("Administer")) && <IconButton icon={Trash2} label={`Remove ${name}`} onClick={() => openDialog(dialog)} />;
}
