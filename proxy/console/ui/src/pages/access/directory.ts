import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";

/** Includes what belongs to identity providers. */
const getAll = <T>(path: string, signal: AbortSignal) => get<T>(path, signal, { all: true });

export async function loadDirectory(signal: AbortSignal) {
  const [{ users }, { groups }, { keys }, { policies }, { providers }] = await Promise.all([
    getAll<Schema["UserList"]>(v1`/users`, signal),
    get<Schema["GroupList"]>(v1`/groups`, signal),
    getAll<Schema["AccessKeyList"]>(v1`/keys`, signal),
    get<Schema["PolicyList"]>(v1`/policies`, signal),
    get<Schema["IdentityProviderList"]>(v1`/identity`, signal),
  ]);
  return { users, groups, keys, policies, providers };
}

/** All users, groups, keys, policies and identity providers. */
export type Directory = Awaited<ReturnType<typeof loadDirectory>>;

export const namesOf = (list: { name: string }[]) => list.map(({ name }) => name);

export function named<T extends { name: string }>(list: T[], name: string): T {
  const found = list.find((entry) => entry.name === name);
  if (!found) throw new Error(`Someone else has removed ${name}.`);
  return found;
}

/** What the built-in policies allow. */
export const policyMeanings = new Map([
  ["ownbuckets", "Create buckets of their own"],
  ["readonly", "Read all buckets"],
  ["writeonly", "Write to all buckets"],
  ["readwrite", "Read and write all buckets"],
  ["aws:AmazonS3ReadOnlyAccess", "The same as readonly"],
  ["aws:AmazonS3FullAccess", "The same as readwrite"],
  ["monitor", "View the cluster"],
  ["operator", "Manage nodes, disks and jobs"],
  ["admin", "Everything but root keys"],
]);

const rule = "Letters, digits and any of - _ . @ + = ,";

/** The field for the name of a user, group or policy. */
export const nameField = {
  label: "Name",
  name: "name",
  required: true,
  pattern: "(?!\\.\\.?$)[A-Za-z0-9_.@+=,\\-]+",
  title: rule,
  help: rule,
};

/** The groups of a user that are disabled. Each denies the user everything. */
export const disabledGroups = ({ groups }: Directory, user: Schema["User"]) =>
  namesOf(groups.filter((group) => group.disabled && user.groups.includes(group.name)));
