import { get, v1 } from "../../api/rest";
import type { Cluster, Device, Schema } from "../../api/types";
import { href } from "../../app/router";
import { parseDuration, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Card } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { warningsOf } from "./causes";

/** One entry for each cause, with its consequence and the next step. */
export function Warnings({ cluster, offline }: { cluster: Cluster; offline: Device[] }) {
  const config = useQuery("config", (signal) => get<Schema["Settings"]>(v1`/config`, signal), 60_000);
  const outAfter = config.data?.settings.find(({ name }) => name === "cluster.out_after")?.value;
  const warnings = warningsOf(cluster, offline, parseDuration(outAfter ?? ""));
  if (warnings.length === 0) return null;
  return (
    <Card title="Warnings">
      <div class="warnings">
        {warnings.map(({ tone, cause, outlook, step, page, notes }) => (
          <Notice
            key={cause + page}
            tone={tone}
            title={sentence(cause)}
            action={
              page && (
                <a class="button" href={href(page)}>
                  Open {page}
                </a>
              )
            }
          >
            {outlook && <p>{outlook}</p>}
            {notes.length === 1 ? (
              <p>{sentence(notes[0]!)}</p>
            ) : (
              notes.length > 1 && (
                <details>
                  <summary class="muted">{notes.length} details</summary>
                  {notes.map((note) => (
                    <p key={note}>{sentence(note)}</p>
                  ))}
                </details>
              )
            )}
            <p class="muted">
              <span class="strong">Next step:</span> {step}
            </p>
          </Notice>
        ))}
      </div>
    </Card>
  );
}
