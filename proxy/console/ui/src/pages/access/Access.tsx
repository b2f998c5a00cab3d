import { Plus } from "lucide-preact";
import { may } from "../../api/caller";
import { href, type Route } from "../../app/router";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { PageHeader, Tabs } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { loadDirectory } from "./directory";
import { GroupEditor, Groups } from "./Groups";
import { CreateKey, Keys } from "./Keys";
import { NamedPolicyEditor, Policies } from "./Policies";
import { Providers } from "./Providers";
import { UserEditor, Users } from "./Users";

const tabs = [
  { name: "", title: "Users", List: Users, add: "Create a user", Editor: UserEditor },
  { name: "keys", title: "Access keys", List: Keys, add: "Create a key", Editor: CreateKey },
  { name: "groups", title: "Groups", List: Groups, add: "Create a group", Editor: GroupEditor },
  { name: "policies", title: "Policies", List: Policies, add: "Create a policy", Editor: NamedPolicyEditor },
  { name: "providers", title: "Providers", List: Providers, add: undefined, Editor: undefined },
] as const;

export function Access({ route }: { route: Route }) {
  const query = useQuery("directory", loadDirectory, 15_000);
  const { name, List, add, Editor } = tabs.find((tab) => tab.name === route.name) ?? tabs[0];
  const current = query.data;
  return (
    <>
      <PageHeader title="Access" about="Who may use the cluster, and what they may do.">
        {current && Editor && may("Administer") && (
          <Button kind="primary" icon={Plus} onClick={() => openDialog(<Editor directory={current} />)}>
            {add}
          </Button>
        )}
      </PageHeader>
      <Tabs tabs={tabs.map((tab) => [tab.title, href("access", tab.name)])} current={href("access", name)} />
      <div class={List === Providers ? "stack" : "card"}>
        <Loaded query={query}>{(directory) => <List directory={directory} />}</Loaded>
      </div>
    </>
  );
}
