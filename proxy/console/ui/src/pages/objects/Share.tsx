import { useState } from "preact/hooks";
import { hasStatus } from "../../api/errors";
import type { ObjectRef } from "../../api/objects";
import { objectPath } from "../../api/s3";
import { liveSession, session, verify } from "../../api/session";
import { presignedURL } from "../../api/sigv4";
import { now, send } from "../../api/transport";
import { dateTime } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { CopyField } from "../../ui/CopyField";
import { Modal, useClose } from "../../ui/Dialog";
import { Select } from "../../ui/Field";
import { SecretField } from "../../ui/SecretField";
import { Form, type Values } from "../../ui/Form";

const lifetimes: [seconds: number, label: string][] = [
  [3600, "1 hour"],
  [86_400, "1 day"],
  [7 * 86_400, "7 days"],
];

/** Shows the plain address of an object if a request without credentials can read it, whatever policy or ACL allows that. */
function PermanentLink({ object }: { object: ObjectRef }) {
  const query = useQuery(object.key, async (signal) => {
    const path = objectPath(object.bucket, object.key);
    await send({ method: "HEAD", path, signal });
    return location.origin + path;
  });
  if (query.data)
    return (
      <CopyField
        label="Permanent link"
        value={query.data}
        help="This object is public. The link works for as long as it stays so."
      />
    );
  return hasStatus(query.error, 403) ? (
    <p class="muted small">This object is private. A public one also has a permanent link.</p>
  ) : null;
}

export function Share({ object }: { object: ObjectRef }) {
  const { accessKey, expires } = session.value!;
  const [left] = useState(Math.floor((expires - now()) / 1000));
  // Without an access key, a link cannot outlast the session.
  const choices = lifetimes.filter(([life]) => accessKey || life < left);
  choices.push([left, `Until ${dateTime(expires)}`]);
  choices.sort(([a], [b]) => a - b);
  const [seconds, setSeconds] = useState(choices[0]![0]);
  const [link, setLink] = useState<{ url: string; until: number }>();

  async function create(form: Values) {
    const { temporary } = await liveSession();
    const credentials = seconds > left ? (await verify(accessKey!, form.text("secret"))).credentials : temporary;
    const until = Math.min(now() + seconds * 1000, seconds > left ? Infinity : expires);
    setLink({ url: presignedURL(objectPath(object.bucket, object.key), {}, seconds, credentials, now()), until });
  }

  return (
    <Modal title="Share a link" onClose={useClose()}>
      {link ? (
        <CopyField
          label="Link"
          value={link.url}
          help={`It works until ${dateTime(link.until)}, also after you sign out. It fails while your access key or your user is disabled, and works again once that is enabled. Removing the key ends it for good.`}
        />
      ) : (
        <Form submit="Create the link" onSubmit={create}>
          <p>
            Anyone with the link can read this object without signing in. Signing out or closing the browser does not end the
            link.
          </p>
          <Select
            label="Valid for"
            onChoose={(value) => setSeconds(Number(value))}
            options={choices.map(([life, label]) => [String(life), label])}
          />
          {seconds > left && (
            <SecretField help="A link with this lifetime is signed with your secret key. The link does not contain it." />
          )}
        </Form>
      )}
      <PermanentLink object={object} />
    </Modal>
  );
}
