import { Fingerprint } from "lucide-preact";
import type { Schema } from "../../api/types";
import { count } from "../../lib/format";
import { Card, Facts } from "../../ui/Layout";
import { describeQuota } from "../../ui/Limit";
import { Empty } from "../../ui/States";
import { Table } from "../../ui/Table";
import type { Directory } from "./directory";
import { Names } from "./Rows";
import { Users } from "./Users";

const kinds = { oidc: "OpenID Connect", ldap: "LDAP" };

const pairs = (values: Record<string, string> = {}) => Object.entries(values).map(([name, value]) => `${name}=${value}`);

/** A card for each identity provider, with its rules and the users who have signed in through it. */
export function Providers({ directory }: { directory: Directory }) {
  if (directory.providers.length === 0)
    return (
      <div class="card">
        <Empty icon={Fingerprint} title="No identity providers yet">
          To let people sign in through OpenID Connect or LDAP, run <code>ais identity add</code>.
        </Empty>
      </div>
    );
  return directory.providers.map((provider) => {
    const users = directory.users.filter((user) => user.provider === provider.name);
    return (
      <Card key={provider.name} title={provider.name} about={`${kinds[provider.kind]} · ${provider.url}`}>
        <Facts
          rows={[
            ["Signed in", count(provider.signed_in)],
            ["Client id", provider.client_id],
            ["User base", provider.user_base],
            ["Longest session", provider.session_max],
            ["Quota of each user", describeQuota(provider)],
            ["Policy variables", pairs(provider.variables).join(", ")],
          ]}
        />
        {provider.rules?.length ? <Rules rules={provider.rules} /> : <p class="muted">Without rules, nobody can sign in.</p>}
        {users.length > 0 && <Users directory={{ ...directory, users }} />}
      </Card>
    );
  });
}

const Rules = ({ rules }: { rules: Schema["IdentityRule"][] }) => (
  <Table
    label="Rules"
    rows={rules}
    id={(rule) => String(rules.indexOf(rule))}
    columns={[
      { title: "Rule", kind: "main", cell: (rule) => <span class="mono">{pairs(rule.match).join(" and ")}</span> },
      { title: "Gives policies", cell: (rule) => <Names names={rule.policies ?? []} /> },
      { title: "Gives groups", cell: (rule) => <Names names={rule.groups ?? []} /> },
    ]}
  />
);
