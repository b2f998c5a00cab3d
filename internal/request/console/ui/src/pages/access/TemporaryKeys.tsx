import type { Session } from "../../api/session";
import { dateTime } from "../../lib/format";
import { Button } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { PageHeader } from "../../ui/Layout";

/** “My keys” for a user of an identity provider, who has no access keys. */
export const TemporaryKeys = ({ session }: { session: Session }) => (
  <PageHeader
    title="My keys"
    about={`You signed in through an identity provider, so you have no permanent access keys. Your programs can use the credentials of this session until ${dateTime(session.expires)}.`}
  >
    <Button kind="primary" onClick={() => openDialog(<Credentials {...session.temporary} />)}>
      Show credentials
    </Button>
  </PageHeader>
);

function Credentials({ accessKey, secretKey, token = "", region }: Session["temporary"]) {
  const variables = {
    AWS_ENDPOINT_URL: location.origin,
    AWS_DEFAULT_REGION: region,
    AWS_ACCESS_KEY_ID: accessKey,
    AWS_SECRET_ACCESS_KEY: secretKey,
    AWS_SESSION_TOKEN: token,
  };
  const assignments = Object.entries(variables).map(([name, value]) => `${name}='${value.replaceAll("'", "'\\''")}'`);
  return (
    <Modal title="Temporary credentials" onClose={useClose()}>
      <CopyField label="Access key" value={accessKey} />
      <CopyField label="Secret key" value={secretKey} />
      <CopyField label="Session token" value={token} help="A client must send it with the keys." />
      <CopyField label="Shell command" value={`export ${assignments.join(" ")}`} help="For the AWS CLI and SDKs." />
    </Modal>
  );
}
