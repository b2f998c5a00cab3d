import { ScrollText } from "lucide-preact";
import { useMemo, useState } from "preact/hooks";
import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { href, useParameter, useSearch, type Route } from "../../app/router";
import { count, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { Check, SearchBox } from "../../ui/Field";
import { PageHeader, Tabs } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Empty, Loaded } from "../../ui/States";
import { NodeChoice } from "../nodes/NodeChoice";
import { entriesPerNode, Follower } from "./follow";
import { Messages, Records } from "./Tables";

const tabs = [
  { name: "", log: "node", title: "Server log", about: "What the nodes have logged since they started." },
  { name: "audit", log: "audit", title: "Audit log", about: "Who changed the cluster, its users or its buckets." },
  { name: "requests", log: "requests", title: "Request log", about: "All other requests, while audit_log.requests is on." },
] as const;

const rowsAtOnce = 100;

export function Logs({ route }: { route: Route }) {
  const tab = tabs.find(({ name }) => name === route.name) ?? tabs[0];
  const [node, setNode] = useParameter("node");
  const [severity, setSeverity] = useParameter("severity");
  const [search, setSearch] = useSearch();
  const [follow, setFollow] = useState(true);
  const [rows, setRows] = useState(rowsAtOnce);
  const follower = useMemo(() => new Follower(tab.log, severity), [tab, severity]);
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal), 15_000);
  const nodes = map.data?.nodes.filter(({ id }) => !node || id === node) ?? [];
  const query = useQuery(
    [tab.log, severity, ...nodes.map(({ id }) => id)].join(" "),
    async (signal) => (map.data ? follower.poll(nodes, signal) : undefined),
    follow ? 3000 : undefined,
  );
  const words = search.toLowerCase().split(/\s+/);
  const List = tab.log === "node" ? Messages : Records;
  return (
    <>
      <PageHeader title="Logs" about={tab.about} />
      <Tabs
        tabs={tabs.map(({ title, name }) => [title, href("logs", name, { node })])}
        current={href("logs", tab.name, { node })}
      />
      <div class="card">
        <div class="row wrap toolbar">
          <SearchBox label="Search the entries" value={search} onInput={setSearch} />
          <NodeChoice label="Node" all="All nodes" nodes={map.data?.nodes} value={node} onChoose={setNode} />
          <select aria-label="Severity" value={severity} onChange={(event) => setSeverity(event.currentTarget.value)}>
            <option value="">Everything</option>
            <option value="warn">Warnings and errors</option>
            <option value="error">Errors</option>
          </select>
          <Check label="Follow" checked={follow} onChange={() => setFollow(!follow)} />
        </div>
        <Loaded query={{ data: query.data, error: query.error ?? map.error }}>
          {({ entries, failures }) => {
            const found = entries.filter(({ text }) => words.every((word) => text.includes(word)));
            return (
              <>
                {failures.map(({ node, error }) => (
                  <Notice key={node} tone="warn" title={`The log of ${node} cannot be read`}>
                    {sentence(error.message)}
                  </Notice>
                ))}
                {found.length > 0 ? <List entries={found.slice(0, rows)} /> : <Empty icon={ScrollText} title="No entries" />}
                <div class="row">
                  <p class="muted small grow">The page covers the last {count(entriesPerNode)} entries of each node.</p>
                  {found.length > rows && <Button onClick={() => setRows(rows + rowsAtOnce)}>Show older entries</Button>}
                </div>
              </>
            );
          }}
        </Loaded>
      </div>
    </>
  );
}
