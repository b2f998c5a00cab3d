import type { Cluster, ClusterNode, Schema } from "../../api/types";
import { href } from "../../app/router";
import { clock, sentence } from "../../lib/format";
import { Card } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { withAddresses } from "../nodes/names";
import { tones } from "./Safety";

type Note = Schema["Note"];

/** The page for each noun of a subject. */
const pages: Record<string, string> = { node: "nodes", mountpath: "nodes", bucket: "buckets", device: "devices", job: "jobs" };

function pageOf({ code, subject }: Note): string | undefined {
  if (code === "requests-fail") return "top";
  return subject.startsWith("bucket block:") ? "devices" : pages[subject.split(" ")[0]!];
}

/** Uses the names and the local times that the other pages show. */
const plain = (text: string, nodes: ClusterNode[]) =>
  sentence(
    withAddresses(text.replace(/\b[0-9a-f]{16} \((\S+:\d+)\)/g, "$1"), nodes)
      .replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g, (_, day, time) => clock(`${day}T${time}Z`))
      .replace(/^mountpath /, "disk "),
  );

/** The cluster's notes in its order, each with its steps. */
export function Warnings({ cluster: { health, notes, nodes } }: { cluster: Cluster }) {
  if (notes.length === 0) return null;
  return (
    <Card title="Warnings">
      <div class="warnings">
        {health
          ? health.notes.map((note, i) => <Warning key={`${i} ${note.code}`} note={note} nodes={nodes} />)
          : notes.map((text) => (
              <Notice key={text} tone="plain">
                <p>{plain(text, nodes)}</p>
              </Notice>
            ))}
      </div>
    </Card>
  );
}

function Warning({ note, nodes }: { note: Note; nodes: ClusterNode[] }) {
  const page = pageOf(note);
  const link = page && (
    <a class="button" href={href(page)}>
      Open {page}
    </a>
  );
  return (
    <Notice tone={tones[note.severity]} title={note.title} action={link}>
      <p>
        {plain(note.text, nodes)} <span class="muted small mono">{note.code}</span>
      </p>
      {note.steps?.map(({ text, command, loses }, i) => (
        <div key={text} class="step">
          <p class="muted">
            {i === 0 && <span class="strong">Next step: </span>}
            {plain(text, nodes)}
            {loses && <span class="strong"> This loses {loses}.</span>}
          </p>
          {command && <code>{command}</code>}
        </div>
      ))}
    </Notice>
  );
}
