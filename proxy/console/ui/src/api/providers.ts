/* eslint-disable no-restricted-globals -- Only a sign-in in progress is stored, which is of no use without its code. */
// Signing in through an identity provider.
import { startSession } from "./session";
import { send } from "./transport";
import type { Login, LoginChoice, LoginStart } from "./types";

const item = "ais-console-sign-in";
const redirectURI = location.origin + location.pathname;

type Pending = { provider: string; state?: string; verifier?: string; hash: string };

async function ask<T>(path: string, body?: object): Promise<T> {
  return JSON.parse((await send({ method: body ? "POST" : "GET", path, body: body && JSON.stringify(body) })).text);
}

export const listProviders = async () => (await ask<{ providers: LoginChoice[] }>("/v1/login")).providers;

async function complete(proof: object) {
  const login = await ask<Login>("/v1/login", proof);
  const holder = { user: login.user!, person: login.display_name };
  await startSession(login.access_key!, login.secret_key!, login.session_token!, login.expires!, holder);
}

export const signInWithPassword = (provider: string, username: string, password: string) =>
  complete({ provider, username, password });

/** Leaves the console for the provider's sign-in page. */
export async function visitProvider(provider: string) {
  const { url, state, verifier } = await ask<LoginStart>("/v1/login/begin", { provider, redirect_uri: redirectURI });
  sessionStorage.setItem(item, JSON.stringify({ provider, state, verifier, hash: location.hash } satisfies Pending));
  location.assign(url);
}

async function finishVisit(query: URLSearchParams) {
  history.replaceState(null, "", location.pathname); // the code must not stay in the history
  const pending: Pending | null = JSON.parse(sessionStorage.getItem(item) ?? "null");
  sessionStorage.removeItem(item);
  if (pending?.state !== query.get("state")) throw new Error("This sign-in did not start in this tab. Try again.");
  const { provider, verifier, hash } = pending;
  if (!query.get("code"))
    throw new Error(`${provider} refused the sign-in: ${query.get("error_description") ?? query.get("error")}`);
  await complete({ provider, verifier, code: query.get("code"), redirect_uri: redirectURI });
  if (hash.startsWith("#/")) location.replace(hash);
}

const query = new URLSearchParams(location.search);

/** Set if a provider has sent the browser here. It ends with the reason for which the sign-in failed, if it did. */
export const returned = query.has("state") ? finishVisit(query).catch((error: Error) => error) : undefined;
