import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";

export async function loadDirectory(signal: AbortSignal) {
  const [{ users }, { groups }, { keys }, { policies }] = await Promise.all([
    get<Schema["UserList"]>(v1`/users`, signal),
    get<Schema["GroupList"]>(v1`/groups`, signal),
    get<Schema["AccessKeyList"]>(v1`/keys`, signal),
    get<Schema["PolicyList"]>(v1`/policies`, signal),
  ]);
  return { users, groups, keys, policies };
}

/** All users, groups, keys and policies. */
export type Directory = Awaited<ReturnType<typeof loadDirectory>>;

export const namesOf = (list: { name: string }[]) => list.map(({ name }) => name);

const rule = "Letters, digits and any of - _ . @ + = ,";

/** The field for the name of a user, group or policy. */
export const nameField = {
  label: "Name",
  name: "name",
  required: true,
  pattern: "[A-Za-z0-9_.@+=,\\-]+",
  title: rule,
  help: rule,
};

/** Refuses a name that is taken, where the API would replace the existing entry. */
export function unused(name: string, list: { name: string }[]): string {
  if (namesOf(list).includes(name)) throw new Error(`The name ${name} is already in use.`);
  return name;
}
