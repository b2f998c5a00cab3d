import { SearchX } from "lucide-preact";
import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { useParameter, useSearch } from "../../app/router";
import { useQuery } from "../../lib/query";
import { Check, SearchBox } from "../../ui/Field";
import { Card, PageHeader } from "../../ui/Layout";
import { Empty, Loaded } from "../../ui/States";
import { NodeChoice } from "../nodes/NodeChoice";
import { SettingRow, type Setting } from "./SettingRow";

const sectionOf = (setting: Setting) => setting.name.split(".")[0]!;

export function Settings() {
  const [node, setNode] = useParameter("node");
  const [search, setSearch] = useSearch();
  const [onlyChanged, setOnlyChanged] = useParameter("changed");
  const path = node ? v1`/nodes/${node}/config` : v1`/config`;
  const query = useQuery(path, (signal) => get<Schema["Settings"]>(path, signal), 15_000);
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal));
  const matches = (s: Setting) =>
    (!node || s.scope === "node") &&
    (!onlyChanged || (s.set && !s.inherited)) &&
    `${s.name} ${s.description}`.toLowerCase().includes(search.trim().toLowerCase());
  return (
    <>
      <PageHeader
        title="Settings"
        about={
          node
            ? "A value that is set on a node overrides the cluster's value."
            : "A change applies to each node that has no value of its own."
        }
      />
      <div class="row wrap toolbar">
        <SearchBox label="Search settings" value={search} onInput={setSearch} />
        <NodeChoice label="Applies to" all="The whole cluster" nodes={map.data?.nodes} value={node} onChoose={setNode} />
        <Check label="Only changed" checked={!!onlyChanged} onChange={() => setOnlyChanged(onlyChanged ? "" : "true")} />
      </div>
      <Loaded query={query}>
        {({ settings }) => {
          const shown = settings.filter(matches);
          if (shown.length === 0) return <Empty icon={SearchX} title="No setting matches" />;
          return [...new Set(shown.map(sectionOf))].map((section) => (
            <Card key={section} title={section}>
              <div>
                {shown
                  .filter((s) => sectionOf(s) === section)
                  .map((s) => (
                    <SettingRow key={path + s.name} setting={s} path={path} ofNode={!!node} />
                  ))}
              </div>
            </Card>
          ));
        }}
      </Loaded>
    </>
  );
}
