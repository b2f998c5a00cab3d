import { useState } from "preact/hooks";
import { refresh } from "../lib/query";
import { Button } from "./Button";
import { Modal, useClose } from "./Dialog";
import { Field } from "./Field";
import { Form, type FormProps } from "./Form";
import { toast, toastWarnings } from "./Toasts";

interface Props extends Omit<FormProps, "onSubmit"> {
  title: string;
  wide?: boolean;
  /** The name that the user must type, for an action that destroys something. */
  confirm?: string;
  /** The message after success, unless onSubmit returns one. */
  done?: string;
  onSubmit: (...args: Parameters<FormProps["onSubmit"]>) => Promise<{ warnings?: string[]; done?: string } | void>;
}

/** A dialog that makes one change, and then closes and reloads the page's data. */
export function FormDialog({ title, wide, confirm, done, onSubmit, children, ...form }: Props) {
  const close = useClose();
  const [typed, setTyped] = useState("");
  // A text field cannot hold control characters, and white space at the ends is invisible.
  const wanted = confirm?.replace(/\p{Cc}/gu, "").trim();
  return (
    <Modal title={title} kind={wide ? "wide" : undefined} onClose={close}>
      <Form
        {...form}
        danger={form.danger || confirm !== undefined}
        disabled={form.disabled || (wanted !== undefined && typed.trim() !== wanted)}
        secondary={<Button onClick={close}>Cancel</Button>}
        onSubmit={async (values, signal) => {
          const result = await onSubmit(values, signal).finally(refresh);
          close();
          const message = result?.done ?? done;
          if (message) toast(message);
          toastWarnings(result?.warnings);
        }}
      >
        {children}
        {wanted !== undefined && (
          <Field label={`Type “${wanted}” to confirm`} onInput={(event) => setTyped(event.currentTarget.value)} />
        )}
      </Form>
    </Modal>
  );
}
