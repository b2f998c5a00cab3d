import { useEffect, useState } from "preact/hooks";
import { listProviders, returned, signInWithPassword, visitProvider } from "../api/providers";
import type { LoginChoice } from "../api/types";
import { sentence } from "../lib/format";
import { Field, Select } from "../ui/Field";
import { Form } from "../ui/Form";
import { Notice } from "../ui/Notice";
import { SecretField } from "../ui/SecretField";

/** The part of the sign-in page for the cluster's identity providers. It is empty if there are none. */
export function Providers() {
  const [all, setAll] = useState<LoginChoice[]>([]);
  const [waiting, setWaiting] = useState(returned !== undefined);
  const [failure, setFailure] = useState<Error | void>();
  useEffect(() => {
    listProviders().then(setAll, () => {}); // access keys work without the list
    void returned?.then(setFailure).then(() => setWaiting(false));
  }, []);

  if (waiting) return <p role="status">Signing in…</p>;
  if (!all.length && !failure) return null;
  const named = (kind: string) => all.filter((provider) => provider.kind === kind).map(({ name }) => name);
  return (
    <div class="stack providers">
      {failure && <Notice tone="bad">{sentence(failure.message)}</Notice>}
      {named("oidc").map((name) => (
        <Form key={name} submit={`Sign in with ${name}`} onSubmit={() => visitProvider(name)} />
      ))}
      {named("ldap").length > 0 && <DirectoryForm names={named("ldap")} />}
    </div>
  );
}

function DirectoryForm({ names }: { names: string[] }) {
  const only = names.length === 1 ? names[0] : undefined;
  return (
    <Form
      submit={`Sign in with ${only ?? "the directory"}`}
      onSubmit={(form) => signInWithPassword(only ?? form.raw("directory"), form.text("user"), form.raw("password"))}
    >
      {!only && <Select label="Directory" name="directory" options={names.map((name) => [name, name])} />}
      <Field label="User name" name="user" required />
      <SecretField label="Password" name="password" />
    </Form>
  );
}
