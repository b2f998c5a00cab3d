// Puts the lines of the audit log and the request log into words.

/** The fields of a line that the table shows. */
export type Line = Partial<
  Record<"user" | "person" | "auth" | "operation" | "path" | "source_ip" | "error", string> & {
    status: number;
    body: Record<string, unknown>;
    params: Record<string, string>;
    reply: Record<string, string>;
  }
>;

/** The changes of the REST API. A name in braces is one of the path, or else a field of the request or of its reply. */
const titles = new Map(
  Object.entries({
    "POST /v1/buckets": "Create bucket {name}",
    "PATCH /v1/buckets/{bucket}": "Change bucket {bucket}",
    "DELETE /v1/buckets/{bucket}": "Delete bucket {bucket}",
    "POST /v1/buckets/{bucket}/undelete": "Undelete bucket {bucket}",
    "POST /v1/buckets/{bucket}/erase": "Erase bucket {bucket}",
    "POST /v1/buckets/{bucket}/bulk": "Start a bulk {action} in {bucket}",
    "POST /v1/buckets/{bucket}/bulk/{id}/stop": "Stop job {id}",
    "POST /v1/buckets/{bucket}/grants": "Grant access to {bucket}",
    "POST /v1/buckets/{bucket}/grants/revoke": "Revoke access to {bucket}",
    "PUT /v1/buckets/{bucket}/public": "Change the public access to {bucket}",
    "POST /v1/buckets/{bucket}/snapshots": "Take snapshot {bucket}@{name}",
    "DELETE /v1/buckets/{bucket}/snapshots/{snapshot}": "Remove snapshot {bucket}@{snapshot}",
    "POST /v1/buckets/{bucket}/rollback": "Roll back {bucket}",
    "GET /v1/cluster/export": "Export the cluster's state",
    "POST /v1/cluster/finalize": "Finalize the upgrade",
    "POST /v1/cluster/nodes/{node}/maintenance": "Start maintenance of node {node}",
    "POST /v1/cluster/nodes/{node}/activate": "Return node {node} to service",
    "POST /v1/cluster/nodes/{node}/decommission": "Decommission node {node}",
    "POST /v1/cluster/nodes/{node}/primary": "Make node {node} the primary",
    "POST /v1/cluster/nodes/{node}/forget": "Forget data of node {node}",
    "POST /v1/nodes/{node}/mountpaths/{verb}": "Change a disk of node {node}: {verb}",
    "POST /v1/join": "Admit node {id}",
    "PATCH /v1/config": "Change settings",
    "PATCH /v1/nodes/{node}/config": "Change settings of node {node}",
    "POST /v1/xactions": "Start job {kind}",
    "POST /v1/xactions/{id}/stop": "Stop job {id}",
    "POST /v1/tokens": "Issue a token",
    "POST /v1/users": "Create user {name}",
    "PATCH /v1/users/{user}": "Change user {user}",
    "DELETE /v1/users/{user}": "Remove user {user}",
    "PUT /v1/groups/{group}": "Save group {group}",
    "DELETE /v1/groups/{group}": "Remove group {group}",
    "POST /v1/keys": "Create key {access_key}",
    "PATCH /v1/keys/{key}": "Change key {key}",
    "DELETE /v1/keys/{key}": "Remove key {key}",
    "POST /v1/keys/{key}/rotate": "Rotate key {key}",
    "PUT /v1/policies/{policy}": "Save policy {policy}",
    "DELETE /v1/policies/{policy}": "Remove policy {policy}",
    "POST /v1/identity": "Add identity provider {name}",
    "DELETE /v1/identity/{provider}": "Remove identity provider {provider}",
    "DELETE /v1/identity/{provider}/logins": "End logins through {provider}",
    "POST /v1/remotes": "Save remote {name}",
    "DELETE /v1/remotes/{remote}": "Remove remote {remote}",
    "POST /v1/devices": "Create device {name}",
    "PATCH /v1/devices/{device}": "Change device {device}",
    "DELETE /v1/devices/{device}": "Remove device {device}",
    "POST /v1/devices/{device}/snapshots": "Take snapshot {name} of device {device}",
    "DELETE /v1/devices/{device}/snapshots/{snapshot}": "Remove snapshot {snapshot} of device {device}",
    "POST /v1/devices/{device}/snapshots/{snapshot}/rollback": "Roll back device {device} to {snapshot}",
  }),
);

const dryRun = " (dry run)";
const valueCharactersMax = 120;

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path; // a client can send anything
  }
}

/** Pairs the names in a route, as in "PATCH /v1/users/{user}", with the segments of a path. */
function namesInPath(route: string, path: string): Record<string, string> {
  const segments = path.split("/");
  const pairs = route.split("/").map((part, i) => [/^\{(\w+)\}$/.exec(part)?.[1], decoded(segments[i] ?? "")]);
  return Object.fromEntries(pairs.filter(([name]) => name));
}

function describeField([name, value]: [string, unknown]): string {
  const text = typeof value === "string" ? value : value === null ? "(default)" : JSON.stringify(value);
  return `${name}=${text.length > valueCharactersMax ? text.slice(0, valueCharactersMax) + "…" : text}`;
}

/** Returns what was asked for, and with which arguments. An operation without a title is shown with its path. */
export function describe({ operation = "Request", path = "", body = {}, params = {}, reply = {} }: Line) {
  const route = operation.replace(dryRun, "");
  const template = titles.get(route);
  if (!template) return { title: operation, details: decoded(path) };

  const names: Record<string, unknown> = { ...reply, ...body, ...namesInPath(route, path) };
  let title = template.replace(/\{(\w+)\}/g, (_, name) => String(names[name] ?? "")).trim();
  let fields = Object.entries({ ...params, ...body }).filter(([name]) => name !== "dry_run" && !template.includes(`{${name}}`));
  if (Object.keys(body).length === 1 && typeof body.disabled === "boolean" && title.startsWith("Change ")) {
    title = title.replace("Change", body.disabled ? "Disable" : "Enable");
    fields = Object.entries(params);
  }
  return { title: title + (operation.endsWith(dryRun) ? dryRun : ""), details: fields.map(describeField).join(" ") };
}

/** The attributes of a message in the server log. */
export const describeFields = (fields: Record<string, string> = {}) =>
  Object.entries(fields)
    .map((field) => field.join("="))
    .join(" ");
