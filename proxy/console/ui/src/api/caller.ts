// What the signed-in user may administer. It decides only what is shown; the cluster enforces the permissions.
import { call, session } from "./session";
import type { Schema } from "./types";

export type Action =
  "ViewCluster" | "ViewLogs" | "ViewUsers" | "ManageNodes" | "ManageDisks" | "ManageJobs" | "ChangeConfig" | "Administer";

type Caller = Pick<Schema["Caller"], "root" | "actions" | "own_keys">;

let caller: Caller = { root: false, actions: [], own_keys: false };

export async function loadCaller(signal: AbortSignal): Promise<Caller> {
  const reply = await call({ method: "GET", path: "/v1/whoami", signal });
  caller = JSON.parse(reply.text);
  return caller;
}

export const isRoot = () => caller.root;

export const may = (action: Action) => caller.root || caller.actions.includes(`ais-admin:${action}`);

/** A user of an identity provider signs in without an access key, and can always get the credentials of the session. */
export const hasOwnKeys = () => caller.own_keys || !session.value?.accessKey;
