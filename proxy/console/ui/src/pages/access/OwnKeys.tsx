import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { get, v1 } from "../../api/rest";
import { session } from "../../api/session";
import { now } from "../../api/transport";
import type { Schema } from "../../api/types";
import { allow, policyOf } from "../../lib/policy";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog, openSecret } from "../../ui/Dialog";
import { Check, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { PageHeader } from "../../ui/Layout";
import { PolicyEditor } from "../../ui/PolicyEditor";
import { Loaded } from "../../ui/States";
import { KeyTable, NewSecret } from "./Keys";
import { changeKeys, Proof } from "./Proof";
import { TemporaryKeys } from "./TemporaryKeys";

export function OwnKeys() {
  const { user, accessKey } = session.value!;
  const query = useQuery(user, (signal) => get<Schema["AccessKeyList"]>(v1`/keys`, signal, { user }), 15_000);
  return (
    <>
      <PageHeader title="My keys" about="Access keys for your programs. None can do more than you can.">
        {!accessKey && <TemporaryKeys session={session.value!} />}
        <Button kind="primary" icon={Plus} onClick={() => openDialog(<Create user={user} />)}>
          Create a key
        </Button>
      </PageHeader>
      <div class="card">
        <Loaded query={query}>{({ keys }) => <KeyTable keys={keys} own />}</Loaded>
      </div>
    </>
  );
}

function Create({ user }: { user: string }) {
  const [limited, setLimited] = useState(false);
  async function create(form: Values) {
    const days = Number(form.text("days"));
    const expires = days ? new Date(now() + days * 86_400_000).toISOString() : undefined;
    const policy = limited ? JSON.parse(form.text("document")) : undefined;
    openSecret(<NewSecret {...await changeKeys(form, "POST", v1`/keys`, { user, expires, policy })} />);
  }
  return (
    <FormDialog title="Create an access key" wide submit="Create" onSubmit={create}>
      <Field
        label="Days until it expires"
        name="days"
        type="number"
        min={1}
        max={36_500}
        placeholder={session.value?.accessKey ? "Never" : "As many as allowed"}
      />
      <Check label="Limit it with a policy" checked={limited} onChange={() => setLimited(!limited)} />
      {limited && (
        <PolicyEditor
          initial=""
          templates={{
            "Read only": policyOf(allow(["ListAllMyBuckets", "ListBucket", "GetObject"], "*")),
            "One bucket": policyOf(allow(["*"], "BUCKET", "BUCKET/*")),
          }}
        />
      )}
      <Proof />
    </FormDialog>
  );
}
