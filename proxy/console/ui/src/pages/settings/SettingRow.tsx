import { Undo2 } from "lucide-preact";
import { useId, useState } from "preact/hooks";
import { may } from "../../api/caller";
import { Conflict, storedRecord } from "../../api/stored";
import type { Schema } from "../../api/types";
import { sentence } from "../../lib/format";
import { refresh } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { Badge } from "../../ui/Status";
import { toast, toastWarnings } from "../../ui/Toasts";

export type Setting = Schema["Setting"];

export function SettingRow({ setting, path, ofNode }: { setting: Setting; path: string; ofNode: boolean }) {
  const id = useId();
  // A draft keeps the state at which the edit began, although the page goes on reading newer ones.
  const [draft, setDraft] = useState<{ value: string; from: Setting }>();
  const [error, setError] = useState("");
  const { name } = setting;
  const own = setting.set && !setting.inherited;
  const changeable = may("ChangeConfig") && !setting.locked;
  const edited = draft !== undefined && draft.value !== setting.value;

  async function save(value: string | null, from: Setting) {
    try {
      toastWarnings((await storedRecord(path, from).write("PATCH", { [name]: value })).warnings);
      toast(
        `${name} was ${value === null ? "reset" : "saved"}.${setting.at_start ? " It takes effect when a node restarts." : ""}`,
      );
      edit(undefined);
    } catch (caught) {
      const overtaken = caught instanceof Conflict;
      if (overtaken) setDraft(undefined);
      setError(overtaken ? "Someone else has changed this, so nothing was saved." : sentence((caught as Error).message));
    }
    refresh();
    document.getElementById(id)?.focus();
  }

  function edit(value: string | undefined) {
    setDraft(value === undefined || value === setting.value ? undefined : { value, from: draft?.from ?? setting });
    setError("");
  }

  const control = {
    id,
    value: draft?.value ?? setting.value,
    disabled: !changeable,
    "aria-describedby": id + "-help",
    "aria-invalid": !!error,
  };
  return (
    <form
      class="setting"
      aria-label={`Setting ${name}`}
      onSubmit={(event) => {
        event.preventDefault();
        if (edited) void save(draft.value, draft.from);
      }}
    >
      <div>
        <div class="row wrap">
          <label for={id} class="mono strong name">
            {name}
          </label>
          {own && <Badge tone="info">Changed</Badge>}
          {setting.inherited && <Badge>From the cluster</Badge>}
          {setting.at_start && <Badge>Needs a restart</Badge>}
        </div>
        <p id={id + "-help"} class="muted small">
          {setting.description}
        </p>
      </div>
      <div>
        <div class="row">
          {setting.type === "bool" ? (
            <select {...control} onChange={(event) => edit(event.currentTarget.value)}>
              <option>true</option>
              <option>false</option>
            </select>
          ) : (
            <input
              {...control}
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
              onInput={(event) => edit(event.currentTarget.value)}
            />
          )}
          {edited && (
            <Button type="submit" kind="primary">
              Save
            </Button>
          )}
          {!edited && own && changeable && (
            <IconButton
              icon={Undo2}
              label={ofNode ? "Use the cluster's value" : "Reset to the default"}
              onClick={() => save(null, setting)}
            />
          )}
        </div>
        {error ? (
          <p class="small bad toned" role="alert">
            {error}
          </p>
        ) : (
          <p class="muted small">Default: {setting.default || "empty"}</p>
        )}
      </div>
    </form>
  );
}
