import { useState } from "preact/hooks";
import { hasStatus } from "../api/errors";
import { readStatus, signIn, signOut } from "../api/session";
import type { Cluster } from "../api/types";
import { discardSaved } from "../api/vault";
import { sentence } from "../lib/format";
import { isAlive } from "../pages/nodes/NodeState";
import { Button } from "../ui/Button";
import { Modal } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { Form, type Values } from "../ui/Form";
import { Notice } from "../ui/Notice";
import { SecretField } from "../ui/SecretField";
import { Brand } from "./Brand";
import { OtherNodes } from "./OtherNodes";
import { Providers } from "./Providers";

export function SignIn() {
  const [status, setStatus] = useState<Cluster>();
  async function submit(form: Values) {
    const [access, secret] = [form.text("access"), form.text("secret")];
    setStatus(undefined);
    try {
      await signIn(access, secret);
    } catch (error) {
      if (!hasStatus(error, 503)) throw error;
      setStatus(await readStatus(access, secret).catch(() => undefined));
      throw new Error(`This node cannot sign you in now, so try another one. ${sentence((error as Error).message)}`, {
        cause: error,
      });
    }
  }
  return (
    <main class="signin">
      <div class="card">
        <Brand />
        <h1>Sign in</h1>
        <Providers />
        <p class="muted">Use an access key of this cluster.</p>
        <Form submit="Sign in" onSubmit={submit}>
          <Field label="Access key" name="access" required autofocus />
          <SecretField />
          {!isSecureContext && (
            <Notice tone="warn">This connection is not encrypted. Use HTTPS outside a trusted network.</Notice>
          )}
        </Form>
        <OtherNodes alive={status?.nodes.filter(isAlive)} />
      </div>
      <p class="muted small">
        The secret key is not sent or stored. A session lasts 12 hours, or until you sign out or close the browser.
      </p>
    </main>
  );
}

/** Covers the page, so that forms and uploads continue after the sign-in. */
export function SessionEnded({ accessKey }: { accessKey?: string }) {
  if (!accessKey)
    return (
      <Modal title="Your session has ended">
        <Form submit="Sign in again" onSubmit={() => discardSaved().then(() => location.reload())} />
      </Modal>
    );
  return (
    <Modal title="Your session has ended">
      <Form
        submit="Sign in"
        onSubmit={(form) => signIn(accessKey, form.text("secret"))}
        secondary={<Button onClick={signOut}>Sign out</Button>}
      >
        <p>
          Enter the secret key of <code>{accessKey}</code> to continue. If that key was disabled or removed, sign out.
        </p>
        <SecretField />
      </Form>
    </Modal>
  );
}
