import type { Cluster, Device } from "../../api/types";
import { href } from "../../app/router";
import { sentence } from "../../lib/format";
import { Card } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { adviceFor, type Advice } from "./advice";

const order = ["bad", "warn", "info"];

/** The cluster's notes, most urgent first. Notes with the same next step and page are shown together. */
export function Warnings({ cluster, offline }: { cluster: Cluster; offline: Device[] }) {
  const absent = cluster.nodes
    .filter((node) => node.state === "down" || node.state === "out")
    .map((node) => `node ${node.id} (${node.addresses.public}) is ${node.state} and does not answer`);
  const devices = offline.map((device) => `device ${device.name} is offline: ${device.offline}`);
  const groups = new Map<string, Advice & { notes: string[] }>();
  for (const note of [...devices, ...absent, ...cluster.notes]) {
    const advice = adviceFor(note);
    const key = advice.step + advice.page;
    groups.set(key, { ...advice, notes: [...(groups.get(key)?.notes ?? []), note] });
  }
  if (groups.size === 0) return null;
  return (
    <Card title="Warnings">
      <div class="warnings">
        {[...groups.values()]
          .sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone))
          .map(({ tone, step, page, notes }) => (
            <Notice
              key={step + page}
              tone={tone}
              action={
                page && (
                  <a class="button" href={href(page)}>
                    Open {page}
                  </a>
                )
              }
            >
              {notes.map((note) => (
                <p key={note}>{sentence(note)}</p>
              ))}
              <p class="muted">
                <span class="strong">Next step:</span> {step}
              </p>
            </Notice>
          ))}
      </div>
    </Card>
  );
}
