// The login. It exists only in this module's memory, because stored pages can read the origin's cookies and storage.
import { Store } from "../lib/store";
import { ApiError } from "./errors";
import type { Credentials } from "./sigv4";
import { now, send, type Reply, type Request } from "./transport";
import { parseXML, textOf } from "./xml";

export interface Session {
  user: string;
  root: boolean;
  /** The access key that signed in. Its secret is not kept. */
  accessKey: string;
  temporary: Credentials;
  expires: number;
  /** The temporary credentials no longer work, and requests wait for the next sign-in. */
  ended: boolean;
}

const lifeSeconds = 3600;

export const session = new Store<Session | null>(null);

export const isRoot = () => session.value?.root === true;

async function sts(form: string, credentials: Credentials) {
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  return parseXML((await send({ method: "POST", path: "/", headers, body: `${form}&Version=2011-06-15` }, credentials)).text);
}

/** Checks an access key, and returns it with the cluster's region. */
export async function verify(accessKey: string, secretKey: string): Promise<{ credentials: Credentials; arn: string }> {
  if (/[^\x21-\x7e]|[/,]/.test(accessKey)) throw new Error("The access key or the secret key is wrong.");
  const credentials = { accessKey, secretKey, region: "us-east-1" };
  for (let attempt = 1; ; attempt++) {
    try {
      return { credentials, arn: textOf(await sts("Action=GetCallerIdentity", credentials), "Arn") };
    } catch (error) {
      if (!(error instanceof ApiError) || attempt === 3) throw error;
      if (/^(InvalidAccessKeyId|SignatureDoesNotMatch)$/.test(error.code))
        throw new Error("The access key or the secret key is wrong.");
      if (error.region) credentials.region = error.region;
      else if (error.code !== "RequestTimeTooSkewed") throw error; // that reply has corrected the clock
    }
  }
}

/** Exchanges an access key for temporary credentials with the same rights. */
export async function signIn(accessKey: string, secretKey: string) {
  const { credentials, arn } = await verify(accessKey, secretKey);
  const reply = await sts(`Action=GetSessionToken&DurationSeconds=${lifeSeconds}`, credentials);
  const root = /^arn:aws:iam::\d+:root$/.test(arn);
  session.set({
    user: root ? "root" : arn.slice(arn.indexOf("/") + 1),
    root,
    accessKey,
    temporary: {
      accessKey: textOf(reply, "AccessKeyId"),
      secretKey: textOf(reply, "SecretAccessKey"),
      token: textOf(reply, "SessionToken"),
      region: credentials.region,
    },
    expires: Date.parse(textOf(reply, "Expiration")),
    ended: false,
  });
}

/** Reloads the page, which discards the login together with everything that it has loaded. */
export function signOut() {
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
    /^(the (access key of the )?session token|.*the region '[^']*' is wrong)/i.test(error.message)
  );
}
