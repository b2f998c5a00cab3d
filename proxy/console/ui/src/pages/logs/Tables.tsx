import { instant } from "../../lib/format";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { Badge, type Tone } from "../../ui/Status";
import { Table, type Column } from "../../ui/Table";
import { describe, describeFields, type Line } from "./describe";
import type { Entry } from "./follow";

const tones: Record<string, Tone> = { warn: "warn", error: "bad" };

const time: Column<Entry> = { title: "Time", optional: true, cell: (entry) => <span class="muted">{instant(entry.time)}</span> };
const node: Column<Entry> = { title: "Node", optional: true, cell: (entry) => <span class="muted">{entry.node}</span> };

export const Messages = ({ entries }: { entries: Entry[] }) => (
  <Table
    label="Messages"
    rows={entries}
    id={({ id }) => String(id)}
    columns={[
      time,
      { title: "Level", optional: true, cell: ({ severity }) => <Badge tone={tones[severity]}>{severity}</Badge> },
      {
        title: "Message",
        kind: "main",
        cell: ({ message, fields, time, severity }) => (
          <>
            <p class="name">{message}</p>
            <p class="muted mono name">{describeFields(fields)}</p>
            <p class="muted small phone-only">
              {instant(time)} <Badge tone={tones[severity]}>{severity}</Badge>
            </p>
          </>
        ),
      },
      node,
    ]}
  />
);

const lineOf = (entry: Entry) => (entry.record ?? {}) as Line;

/** People may choose their own names at a provider, so the user is always shown too. */
const Who = ({ user, person, auth }: Line) => (
  <>
    {person && <p>{person}</p>}
    <p class={person && "muted name"}>{user ?? (auth === "failed" ? "Not verified" : "–")}</p>
  </>
);

export const Records = ({ entries }: { entries: Entry[] }) => (
  <Table
    label="Requests"
    rows={entries}
    id={({ id }) => String(id)}
    columns={[
      time,
      { title: "User", optional: true, cell: (entry) => <Who {...lineOf(entry)} /> },
      {
        title: "Operation",
        kind: "main",
        cell: (entry) => (
          <>
            <button class="item name" onClick={() => openDialog(<Detail entry={entry} />)}>
              {describe(lineOf(entry)).title}
            </button>
            <p class="muted mono name">{describe(lineOf(entry)).details}</p>
            <p class="muted small phone-only">
              {instant(entry.time)} · {lineOf(entry).user ?? "–"}
            </p>
          </>
        ),
      },
      { title: "From", optional: true, cell: (entry) => <span class="muted">{lineOf(entry).source_ip}</span> },
      {
        title: "Result",
        cell: (entry) => (
          <Badge tone={tones[entry.severity] ?? "good"}>{lineOf(entry).error ?? lineOf(entry).status ?? "–"}</Badge>
        ),
      },
    ]}
  />
);

const Detail = ({ entry }: { entry: Entry }) => (
  <Modal title={describe(lineOf(entry)).title} kind="wide" onClose={useClose()}>
    <pre tabIndex={0}>{JSON.stringify(entry.record, null, 2)}</pre>
  </Modal>
);
