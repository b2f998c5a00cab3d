import { Ban, CirclePlay, RefreshCw } from "lucide-preact";
import { isRoot, may } from "../../api/caller";
import { change, get, v1 } from "../../api/rest";
import { session } from "../../api/session";
import type { Schema } from "../../api/types";
import { dateTime, sentence } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { Modal, openDialog, openSecret, useClose } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { disabledGroups, type Directory } from "./directory";
import { changeKeys, Proof } from "./Proof";
import { RemoveButton } from "./Rows";

type Key = Schema["AccessKey"];

const isOwn = (key: Key) => key.access_key === session.value?.accessKey;

const effect = (key: Key) =>
  `Clients, sessions and shared links that use this key of ${key.user} stop working at once.${isOwn(key) ? " You are signed in with it." : ""}`;

export const Keys = ({ directory }: { directory: Directory }) => <KeyTable keys={directory.keys} directory={directory} />;

/** Only root changes the keys of root. */
const mayChangeKeysOf = (user: string) => (user === "root" ? isRoot() : may("Administer"));

/** With own, the keys are those of the signed-in user. */
export const KeyTable = ({ keys, own, directory }: { keys: Key[]; own?: boolean; directory?: Directory }) => (
  <Table
    label="Access keys"
    rows={keys}
    id={(key) => key.access_key}
    columns={[
      {
        title: "Access key",
        kind: "main",
        cell: (key) => (
          <>
            <span class="mono">{key.access_key}</span> {isOwn(key) && <Badge tone="info">This session</Badge>}{" "}
            {key.policy && (
              <button class="link" onClick={() => openDialog(<KeyPolicy accessKey={key} />)}>
                Limited by a policy
              </button>
            )}
            <p class="muted small phone-only">
              {key.user} · {key.expires ? `expires ${dateTime(key.expires)}` : "never expires"}{" "}
              <State of={key} directory={directory} />
            </p>
          </>
        ),
      },
      { title: "User", optional: true, cell: (key) => key.user },
      { title: "Created", optional: true, cell: (key) => <span class="muted">{dateTime(key.created)}</span> },
      {
        title: "Expires",
        optional: true,
        cell: (key) => <span class="muted">{key.expires ? dateTime(key.expires) : "Never"}</span>,
      },
      {
        title: "State",
        optional: true,
        cell: (key) => <State of={key} directory={directory} />,
      },
      {
        title: "Actions",
        kind: "narrow",
        cell: (key) =>
          (own || mayChangeKeysOf(key.user)) && (
            <>
              {!key.disabled && !key.expired && (
                <IconButton
                  icon={RefreshCw}
                  label={`Rotate ${key.access_key}`}
                  onClick={() =>
                    openDialog(
                      <Editing
                        load={(signal) =>
                          get<Schema["AccessKeyList"]>(v1`/keys`, signal, own ? { user: key.user } : { all: true })
                        }
                      >
                        {(list) => <Rotate accessKey={key} keys={list.keys} />}
                      </Editing>,
                    )
                  }
                />
              )}
              <IconButton
                icon={key.disabled ? CirclePlay : Ban}
                label={`${key.disabled ? "Enable" : "Disable"} ${key.access_key}`}
                onClick={() => openDialog(<Toggle accessKey={key} keys={keys} />)}
              />
              <RemoveButton
                name={key.access_key}
                path={() => v1`/keys/${key.access_key}`}
                query={cascadeQuery}
                effect={effect(key)}
                own={own}
              >
                <Descendants of={key} keys={keys} ending="Remove them too" />
              </RemoveButton>
            </>
          ),
      },
    ]}
  />
);

function State({ of: key, directory }: { of: Key; directory?: Directory }) {
  if (key.expired) return <Badge>Expired</Badge>;
  if (key.disabled) return <Badge>Disabled</Badge>;
  if (key.suspended) return <Badge>Suspended</Badge>;
  const user = directory?.users.find(({ name }) => name === key.user);
  if (user?.disabled) return <Badge>User disabled</Badge>;
  if (directory && user && disabledGroups(directory, user).length > 0) return <Badge tone="bad">Group disabled</Badge>;
  return <Badge tone="good">Active</Badge>;
}

const cascadeQuery = (form: Values) => ({ cascade: form.raw("cascade") || undefined });

/** Asks what becomes of the keys that were created with a key, if there are any. */
function Descendants({ of: key, keys, ending }: { of: Key; keys: Key[]; ending: string }) {
  const names = keys.filter(({ parent }) => parent === key.access_key).map(({ access_key }) => access_key);
  if (names.length === 0) return null;
  return (
    <Select
      label="Keys that were created with it"
      name="cascade"
      required
      help={`${names.join(", ")}, and any that were created with those.`}
      options={[
        ["", "Choose…"],
        ["false", "Keep them working"],
        ["true", `${ending}, as after a leak`],
      ]}
    />
  );
}

function Toggle({ accessKey: key, keys }: { accessKey: Key; keys: Key[] }) {
  async function toggle(form: Values) {
    return changeKeys(form, "PATCH", v1`/keys/${key.access_key}`, { disabled: !key.disabled }, cascadeQuery(form));
  }
  const verb = key.disabled ? "Enable" : "Disable";
  return (
    <FormDialog
      title={`${verb} ${key.access_key}`}
      submit={verb}
      done={`The key is ${verb.toLowerCase()}d.`}
      confirm={isOwn(key) ? key.access_key : undefined}
      onSubmit={toggle}
    >
      <p>{key.disabled ? "The key works again at once." : `${effect(key)} It can be enabled again.`}</p>
      {key.disabled ? <Proof /> : <Descendants of={key} keys={keys} ending="Suspend them" />}
    </FormDialog>
  );
}

function Rotate({ accessKey: key, keys }: { accessKey: Key; keys: Key[] }) {
  async function rotate(form: Values) {
    openSecret(
      <NewSecret
        {...await changeKeys(
          form,
          "POST",
          v1`/keys/${key.access_key}/rotate`,
          { grace: form.raw("grace") || undefined },
          cascadeQuery(form),
        )}
      />,
    );
  }
  const graces: [string, string][] = [
    ["1h", "In 1 hour"],
    ["24h", "In 1 day"],
    ["168h", "In 7 days"],
  ];
  // A root key cannot expire. Without a grace period, the key of this session would end it before the new secret is copied.
  const options = [...(key.user === "root" ? [] : graces), ...(isOwn(key) ? [] : [["", "At once"] as [string, string]])];
  return (
    <FormDialog title={`Rotate ${key.access_key}`} submit="Rotate" disabled={options.length === 0} onSubmit={rotate}>
      {options.length === 0 ? (
        <p>You are signed in with this root key. Create another one, sign in with that, and remove this one.</p>
      ) : (
        <>
          <p>A new key with the same policy and expiry replaces this one.</p>
          <Select label="The old key stops working" name="grace" options={options} />
          {key.expires && <Notice tone="warn">The new key expires on {dateTime(key.expires)}, as this one does.</Notice>}
          <Descendants of={key} keys={keys} ending="Remove them at once" />
          <Proof />
        </>
      )}
    </FormDialog>
  );
}

const KeyPolicy = ({ accessKey: key }: { accessKey: Key }) => (
  <Modal title={`Policy of ${key.access_key}`} kind="wide" onClose={useClose()}>
    <pre tabIndex={0}>{JSON.stringify(key.policy, null, 2)}</pre>
  </Modal>
);

export function CreateKey({ directory }: { directory: Directory }) {
  async function create(form: Values) {
    openSecret(<NewSecret {...(await change<Key>("POST", v1`/keys`, { user: form.raw("user") })).data} />);
  }
  return (
    <FormDialog title="Create an access key" submit="Create" onSubmit={create}>
      <Select
        label="User"
        name="user"
        required
        help="The key has all the rights of this user."
        options={[
          ["", "Choose…"],
          ...directory.users
            .filter((user) => !user.provider && mayChangeKeysOf(user.name))
            .map(({ name }): [string, string] => [name, name]),
        ]}
      />
    </FormDialog>
  );
}

interface SecretProps extends Pick<Key, "user" | "access_key" | "secret_key" | "expires"> {
  /** The bucket that the user was given. */
  bucket?: string;
  problem?: string;
  warnings?: string[];
}

export function NewSecret({ user, access_key, secret_key = "", expires, bucket, problem, warnings }: SecretProps) {
  const close = useClose();
  return (
    <Modal title={`New access key of ${user}`} onClose={close}>
      <Notice tone="warn">Copy the secret key now. It cannot be shown again.</Notice>
      {problem && <Notice tone="bad">{problem}</Notice>}
      {warnings?.map((warning) => (
        <Notice key={warning} tone="warn">
          {sentence(warning)}
        </Notice>
      ))}
      {expires && <p>The key expires on {dateTime(expires)}.</p>}
      <CopyField label="Access key" value={access_key} />
      <CopyField label="Secret key" value={secret_key} />
      <CopyField
        label="Endpoint"
        value={location.origin}
        help={`For S3 clients, with path-style addresses and the region ${session.value?.temporary.region}.`}
      />
      {bucket && <CopyField label="Bucket" value={bucket} />}
      <div class="form-actions">
        <Button kind="primary" onClick={close}>
          Done
        </Button>
      </div>
    </Modal>
  );
}
