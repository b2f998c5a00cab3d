import type { Session } from "../../api/session";
import { dateTime } from "../../lib/format";
import { Button } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { Modal, openDialog, useClose } from "../../ui/Dialog";

/** Gives a user of an identity provider the credentials of the session. */
export const TemporaryKeys = ({ session }: { session: Session }) => (
  <Button onClick={() => openDialog(<Credentials {...session} />)}>Show credentials</Button>
);

function Credentials({ temporary, expires }: Session) {
  const { accessKey, secretKey, token = "", region } = temporary;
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
      <p>Your programs can use the credentials of this session until {dateTime(expires)}.</p>
      <CopyField label="Access key" value={accessKey} />
      <CopyField label="Secret key" value={secretKey} />
      <CopyField label="Session token" value={token} help="A client must send it with the keys." />
      <CopyField label="Shell command" value={`export ${assignments.join(" ")}`} help="For the AWS CLI and SDKs." />
    </Modal>
  );
}
