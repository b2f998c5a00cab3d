import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { dateTime } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Modal, useClose } from "../../ui/Dialog";
import { Facts } from "../../ui/Layout";
import { UserQuota } from "../../ui/Limit";
import { Loaded } from "../../ui/States";
import { Names } from "./Rows";

/** Everything that applies to one user. */
export function UserDetail({ name }: { name: string }) {
  const query = useQuery(name, (signal) => get<Schema["User"]>(v1`/users/${name}`, signal), 15_000);
  return (
    <Modal title={name} kind="wide" onClose={useClose()}>
      <Loaded query={query}>
        {(user) => (
          <>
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
            {user.applied?.map((policy, i) => (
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
