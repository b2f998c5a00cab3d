import { useState } from "preact/hooks";
import type { ObjectRef } from "../../api/objects";
import { objectPath } from "../../api/s3";
import { liveSession, session, verify } from "../../api/session";
import { presignedURL } from "../../api/sigv4";
import { now } from "../../api/transport";
import { dateTime } from "../../lib/format";
import { CopyField } from "../../ui/CopyField";
import { Modal, useClose } from "../../ui/Dialog";
import { SecretField, Select } from "../../ui/Field";
import { Form, type Values } from "../../ui/Form";

const day = 86_400;

export function Share({ object }: { object: ObjectRef }) {
  const [seconds, setSeconds] = useState(0); // 0: until the session's credentials expire
  const [link, setLink] = useState<{ url: string; until: number }>();

  async function create(form: Values) {
    const { accessKey, temporary, expires } = await liveSession();
    const credentials = seconds ? (await verify(accessKey, form.raw("secret"))).credentials : temporary;
    const life = seconds || Math.ceil((expires - now()) / 1000);
    setLink({
      url: presignedURL(objectPath(object.bucket, object.key), {}, life, credentials, now()),
      until: now() + life * 1000,
    });
  }

  return (
    <Modal title="Share a link" onClose={useClose()}>
      {link ? (
        <CopyField
          label="Link"
          value={link.url}
          help={`It works until ${dateTime(link.until)}, also after you sign out, unless your access key is disabled before then.`}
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
            options={[
              ["0", `Until ${dateTime(session.value?.expires ?? 0)}`],
              ["3600", "1 hour"],
              [String(day), "1 day"],
              [String(7 * day), "7 days"],
            ]}
          />
          {seconds > 0 && (
            <SecretField help="A link with this lifetime is signed with your secret key. The link does not contain it." />
          )}
        </Form>
      )}
    </Modal>
  );
}
