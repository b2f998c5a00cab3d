// The login: temporary credentials, which the vault keeps for reloads and other tabs.
import { Store } from "../lib/store";
import { ApiError, hasStatus } from "./errors";
import type { Credentials } from "./sigv4";
import { clockOffset, now, send, type Reply, type Request } from "./transport";
import type { Cluster } from "./types";
import { discardSaved, loadSaved, onSavedElsewhere, save } from "./vault";
import { parseXML, textOf } from "./xml";

export interface Session {
  user: string;
  /** What an identity provider calls the user, whose name may be a mere id. */
  person?: string;
  /** The access key that signed in. Its secret is not kept. A user of an identity provider has none. */
  accessKey?: string;
  temporary: Credentials;
  expires: number;
  /** The temporary credentials no longer work, and requests wait for the next sign-in. */
  ended: boolean;
}

/** The longest life that the cluster grants. */
const lifeSeconds = 12 * 3600;

type Saved = { session: Session; clockOffsetMs: number };

function resume(): Session | null {
  const saved = loadSaved<Saved>();
  if (!saved) return null;
  clockOffset.set(saved.clockOffsetMs);
  return now() < saved.session.expires ? saved.session : null;
}

export const session = new Store(resume());

// Signing out applies to all tabs, and signing in to those that show the sign-in page.
onSavedElsewhere((exists) => exists !== (session.value !== null) && location.reload());

async function sts(form: string, credentials: Credentials) {
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  return parseXML((await send({ method: "POST", path: "/", headers, body: `${form}&Version=2011-06-15` }, credentials)).text);
}

/** Checks credentials, and returns them with the cluster's region. */
export async function verify(
  accessKey: string,
  secretKey: string,
  token?: string,
): Promise<{ credentials: Credentials; arn: string }> {
  if (/[^\x21-\x7e]|[/,]/.test(accessKey)) throw new Error("The access key or the secret key is wrong.");
  const credentials = { accessKey, secretKey, token, region: "us-east-1" };
  for (let attempt = 1; ; attempt++) {
    try {
      return { credentials, arn: textOf(await sts("Action=GetCallerIdentity", credentials), "Arn") };
    } catch (error) {
      if (!(error instanceof ApiError) || attempt === 3) throw error;
      if (error.code === "InvalidAccessKeyId")
        throw new Error("This access key does not exist or has expired, or it or its user is disabled.", { cause: error });
      if (error.code === "SignatureDoesNotMatch") throw new Error("The access key or the secret key is wrong.", { cause: error });
      if (error.region) credentials.region = error.region;
      else if (error.code !== "RequestTimeTooSkewed") throw error; // that reply has corrected the clock
    }
  }
}

/** Exchanges an access key for temporary credentials with the same rights. */
export async function signIn(accessKey: string, secretKey: string) {
  const { credentials } = await verify(accessKey, secretKey);
  const reply = await sts(`Action=GetSessionToken&DurationSeconds=${lifeSeconds}`, credentials).catch((error) => {
    if (!hasStatus(error, 403)) throw error;
    const reason =
      "Your keys are right, but you may not sign in: one of your groups is disabled, or a policy denies sts:GetSessionToken.";
    throw new Error(reason, { cause: error });
  });
  const field = (name: string) => textOf(reply, name);
  await startSession(field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken"), field("Expiration"), { accessKey });
}

/** Reads the cluster's status without a session. A node answers this even while it cannot sign anyone in. */
export async function readStatus(accessKey: string, secretKey: string): Promise<Cluster> {
  const read = (region: string) => send({ method: "GET", path: "/v1/cluster" }, { accessKey, secretKey, region });
  const reply = await read("us-east-1").catch((error) => {
    const expected = /expecting "([\w-]+)"/.exec(error.message)?.[1];
    if (!expected) throw error;
    return read(expected);
  });
  return JSON.parse(reply.text);
}

type Holder = Partial<Pick<Session, "accessKey" | "user" | "person">>;

/** Signs in with temporary credentials. */
export async function startSession(key: string, secret: string, token: string, expiry: string, holder: Holder) {
  const { credentials, arn } = await verify(key, secret, token);
  const user = arn.split("/")[1] ?? "root"; // assumed-role/USER/SESSION
  const started: Session = {
    user,
    ...holder,
    temporary: credentials,
    expires: Date.parse(expiry),
    ended: false,
  };
  await save({ session: started, clockOffsetMs: clockOffset.value } satisfies Saved);
  session.set(started);
}

/** Discards the login in all tabs, together with everything that they have loaded. */
export async function signOut() {
  await discardSaved();
  history.replaceState(null, "", location.pathname);
  location.reload();
}

/** Waits until there is a working session. */
export async function liveSession(): Promise<Session> {
  for (;;) {
    const current = session.value;
    if (current && !current.ended) {
      if (now() < current.expires) return current;
      session.set({ ...current, ended: true });
    }
    await new Promise<void>((resolve) => {
      const unsubscribe = session.subscribe(() => resolve(unsubscribe()));
    });
  }
}

/** Sends a request as the signed-in user. If the session has ended, the request is repeated after the next sign-in. */
export async function call(request: Request): Promise<Reply> {
  for (;;) {
    const used = await liveSession();
    try {
      return await send(request, used.temporary);
    } catch (error) {
      if (!endsSession(error)) throw error;
      if (session.value === used) session.set({ ...used, ended: true });
    }
  }
}

/** The session has expired, its access key was revoked, or the cluster now requires another region. */
function endsSession(error: unknown): boolean {
  if (!(error instanceof ApiError) || error.status >= 500) return false;
  return (
    /^(ExpiredToken|InvalidToken|AuthorizationHeaderMalformed)$/.test(error.code) ||
    /^(the (access key of the )?session token|.*the region "[^"]*" is wrong)/i.test(error.message)
  );
}
