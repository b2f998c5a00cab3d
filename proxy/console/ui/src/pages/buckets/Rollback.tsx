import { useState } from "preact/hooks";
import { change, getPreview, v1 } from "../../api/rest";
import type { Job, Schema } from "../../api/types";
import { href, navigate } from "../../app/router";
import { bytes, count, instant, plural, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";
import type { BucketProps } from "./Property";

type Goal = Schema["Rollback"];
type Change = Schema["RollbackChange"];

/** Unless the user asks for all, a preview reads this many pages. */
const glancePages = 10;
const shownMax = 10;
/** Each page can name another key that cannot be restored. */
const warningsMax = 20;

/** Asks where to return to, and then shows what would change. Without a snapshot it asks for a time. */
export function Rollback({ bucket, snapshot }: BucketProps & { snapshot?: string }) {
  async function preview(form: Values) {
    const to = snapshot ? undefined : new Date(form.text("time")).toISOString();
    openDialog(<Preview bucket={bucket} goal={{ snapshot, to, prefix: form.raw("prefix") || undefined }} />);
  }
  return (
    <FormDialog title={`Roll back ${bucket.name} to ${snapshot ?? "a time"}`} submit="Preview" onSubmit={preview}>
      {!snapshot && (
        <Field label="Time" name="time" type="datetime-local" step={1} required help="In this browser's time zone." />
      )}
      <Field label="Key prefix" name="prefix" placeholder="The whole bucket" />
    </FormDialog>
  );
}

/** Counts the changes, and keeps the first changes and warnings. */
async function summarize(path: string, goal: Goal, pagesMax: number, signal: AbortSignal) {
  const summary = { restore: 0, delete: 0, skip: 0, shown: [] as Change[], warnings: [] as string[], truncated: true };
  let after: string | undefined;
  for (let pages = 0; summary.truncated && pages < pagesMax; pages++) {
    const { data: page, warnings } = await getPreview<Schema["RollbackPage"]>(path, signal, { ...goal, after });
    summary.warnings = [...summary.warnings, ...warnings].slice(0, warningsMax);
    for (const { action } of page.changes) summary[action]++;
    summary.shown = [...summary.shown, ...page.changes].slice(0, shownMax);
    summary.truncated = page.truncated;
    after = page.next;
  }
  return summary;
}

function Preview({ bucket: { name }, goal }: BucketProps & { goal: Goal }) {
  const path = v1`/buckets/${name}/rollback`;
  const [pagesMax, setPagesMax] = useState(glancePages);
  const query = useQuery(String(pagesMax), (signal) => summarize(path, goal, pagesMax, signal));
  return (
    <FormDialog
      wide
      title={`Roll back ${name}${goal.prefix ? `/${goal.prefix}` : ""} to ${goal.snapshot ?? instant(goal.to!)}`}
      submit="Roll back"
      confirm={name}
      disabled={!query.data}
      onSubmit={async (_, signal) => {
        const { data: job } = await change<Job>("POST", path, goal);
        if (!signal.aborted) navigate(href("jobs", job.id));
      }}
    >
      <p>A rollback only adds versions and delete markers, so another one can undo it.</p>
      <Loaded query={query}>
        {(summary) => (
          <>
            {summary.warnings.length > 0 && (
              <Notice tone="warn">
                {summary.warnings.map((warning) => (
                  <p key={warning}>{sentence(warning)}</p>
                ))}
              </Notice>
            )}
            <div class="row wrap">
              <p class="strong grow" role="status">
                {summary.truncated && "So far: "}
                {plural(summary.restore, "key")} to restore, {count(summary.delete)} to delete, {count(summary.skip)} to skip.
              </p>
              {summary.truncated && <Button onClick={() => setPagesMax(Infinity)}>Count all</Button>}
            </div>
            {summary.shown.length > 0 && <Changes rows={summary.shown} />}
            {summary.restore + summary.delete + summary.skip > shownMax && (
              <p class="muted small">
                These are the first {shownMax}. <code>ais bucket rollback --dry-run</code> lists all.
              </p>
            )}
          </>
        )}
      </Loaded>
    </FormDialog>
  );
}

const actions = { restore: "Restore", delete: "Delete", skip: "Skip" };

const Changes = ({ rows }: { rows: Change[] }) => (
  <Table
    label="Changes"
    rows={rows}
    id={({ name }) => name}
    columns={[
      {
        title: "Key",
        kind: "main",
        cell: ({ name, reason }) => (
          <>
            <span class="name">{name}</span>
            {reason && <span class="muted small block">{sentence(reason)}</span>}
          </>
        ),
      },
      { title: "Change", cell: ({ action }) => actions[action] },
      { title: "Version of", optional: true, cell: ({ modified }) => modified && instant(modified) },
      { title: "Size", kind: "number", optional: true, cell: ({ version, size }) => version && bytes(size) },
    ]}
  />
);
