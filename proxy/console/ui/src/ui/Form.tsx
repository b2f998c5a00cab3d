import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { sentence, withoutFlags } from "../lib/format";
import { Button } from "./Button";
import { Notice } from "./Notice";
import { toastError } from "./Toasts";

export interface Values {
  /** A field without surrounding white space. */
  text(name: string): string;
  raw(name: string): string;
  all(name: string): string[];
  has(name: string): boolean;
  /** Whether the user has changed a text field, or a checkbox of this name. */
  changed(name: string): boolean;
}

export interface FormProps {
  submit: string;
  danger?: boolean;
  disabled?: boolean;
  /** An error that it throws is shown in the form, or on the page once that is closed. The signal ends when the form is closed. */
  onSubmit: (values: Values, signal: AbortSignal) => Promise<unknown>;
  secondary?: ComponentChildren;
  children?: ComponentChildren;
}

/** The label of a form's checkbox, without its help. */
const labelOf = (form: HTMLFormElement, name: string) =>
  form.querySelector(`input[type=checkbox][name="${name}"] + span`)?.firstChild?.textContent ?? undefined;

const changedIn = (form: HTMLFormElement) =>
  [...form.querySelectorAll("input")]
    .filter((input) => (input.type === "checkbox" ? input.checked !== input.defaultChecked : input.value !== input.defaultValue))
    .map((input) => input.name);

export function Form({ submit, danger, disabled, onSubmit, secondary, children }: FormProps) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<string>();
  const [closed] = useState(() => new AbortController());
  useEffect(() => () => closed.abort(), [closed]);

  async function run(form: HTMLFormElement) {
    const data = new FormData(form);
    const raw = (name: string) => String(data.get(name) ?? "");
    const changed = changedIn(form);
    setBusy(true);
    setError(undefined);
    try {
      await onSubmit(
        {
          raw,
          text: (name) => raw(name).trim(),
          all: (name) => data.getAll(name).map(String),
          has: (name) => data.has(name),
          changed: (name) => changed.includes(name),
        },
        closed.signal,
      );
    } catch (caught) {
      const error = caught as Error;
      if (!closed.signal.aborted) setError(withoutFlags(error.message, (flag) => labelOf(form, flag)));
      else if (error.name !== "AbortError") toastError(error);
    }
    setBusy(false);
  }

  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (!busy && !disabled) void run(event.currentTarget);
      }}
    >
      {children}
      {error && <Notice tone="bad">{sentence(error)}</Notice>}
      <div class="form-actions">
        {secondary}
        <Button type="submit" kind={danger ? "danger" : "primary"} disabled={disabled} aria-busy={busy}>
          {submit}
        </Button>
      </div>
    </form>
  );
}
