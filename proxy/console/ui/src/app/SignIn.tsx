import { signIn, signOut } from "../api/session";
import { discardSaved } from "../api/vault";
import { Button } from "../ui/Button";
import { Modal } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { Form } from "../ui/Form";
import { Notice } from "../ui/Notice";
import { SecretField } from "../ui/SecretField";
import { Brand } from "./Brand";
import { Providers } from "./Providers";

export function SignIn() {
  return (
    <main class="signin">
      <div class="card">
        <Brand />
        <h1>Sign in</h1>
        <Providers />
        <p class="muted">Use an access key of this cluster.</p>
        <Form submit="Sign in" onSubmit={(form) => signIn(form.text("access"), form.text("secret"))}>
          <Field label="Access key" name="access" required autofocus />
          <SecretField />
          {!isSecureContext && (
            <Notice tone="warn">This connection is not encrypted. Use HTTPS outside a trusted network.</Notice>
          )}
        </Form>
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
