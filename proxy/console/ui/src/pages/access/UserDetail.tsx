import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { dateTime } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Modal, useClose } from "../../ui/Dialog";
import { Facts } from "../../ui/Layout";
import { UserQuota } from "../../ui/Limit";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { disabledGroups, type Directory } from "./directory";
import { Names } from "./Rows";

/** Everything that applies to one user. */
export function UserDetail({ name, directory }: { name: string; directory: Directory }) {
  const query = useQuery(name, (signal) => get<Schema["User"]>(v1`/users/${name}`, signal), 15_000);
  return (
    <Modal title={name} kind="wide" onClose={useClose()}>
      <Loaded query={query}>
        {(user) => (
          <>
            {disabledGroups(directory, user).map((group) => (
              <Notice key={group} tone="bad" title={`The group ${group} is disabled`}>
                Every request of {name} is denied. Enable the group, or take the user out of it.
              </Notice>
            ))}
            <Facts
              rows={[
                ["Provider", user.provider],
                ["Last sign-in", user.last_sign_in && dateTime(user.last_sign_in)],
                ["Quota", <UserQuota of={user} />],
                ["Groups", <Names names={user.groups} />],
                ["Access keys", <Names names={user.keys} />],
                ["Owns", <Names names={user.buckets ?? []} />],
                ["In the policy of", user.named_by && <Names names={user.named_by} />],
              ]}
            />
            {user.applied
              ?.filter(({ group = "" }) => !disabledGroups(directory, user).includes(group))
              .map((policy, i) => (
                <details key={i}>
                  <summary>
                    {policy.inline ? "Inline policy" : "Policy"} {policy.name}
                    {policy.group && `, from the group ${policy.group}`}
                  </summary>
                  <pre tabIndex={0}>{JSON.stringify(policy.document, null, 2)}</pre>
                </details>
              ))}
          </>
        )}
      </Loaded>
    </Modal>
  );
}
