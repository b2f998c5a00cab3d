// A user's new key cannot outlive the credentials that create it. The session's are temporary, so the access key itself signs.
import { may } from "../../api/caller";
import { warningsOf } from "../../api/rest";
import { call, liveSession, session, verify } from "../../api/session";
import type { Parameters } from "../../api/sigv4";
import { send } from "../../api/transport";
import type { Schema } from "../../api/types";
import { SecretField } from "../../ui/SecretField";
import type { Values } from "../../ui/Form";

export const Proof = () =>
  !may("Administer") &&
  session.value?.accessKey && (
    <SecretField help={`Enter the secret key of ${session.value.accessKey}, with which you signed in.`} />
  );

/** Sends a change of a key. If the form has a Proof, that signs it. */
export async function changeKeys(
  form: Values,
  method: string,
  path: string,
  body: object,
  query?: Parameters,
): Promise<Schema["AccessKey"] & { warnings: string[] }> {
  const request = { method, path, query, body: JSON.stringify(body) };
  const proof = form.has("secret") && (await verify((await liveSession()).accessKey ?? "", form.text("secret")));
  const reply = await (proof ? send(request, proof.credentials) : call(request));
  return { ...JSON.parse(reply.text), warnings: warningsOf(reply.headers) };
}
