import { instant } from "../../lib/format";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { Badge, type Tone } from "../../ui/Status";
import { Table, type Column } from "../../ui/Table";
import type { Entry } from "./follow";

const tones: Record<string, Tone> = { warn: "warn", error: "bad" };

const time: Column<Entry> = { title: "Time", cell: (entry) => <span class="muted">{instant(entry.time)}</span> };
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
        cell: ({ message, fields = {} }) => (
          <>
            <p class="name">{message}</p>
            <p class="muted mono name">
              {Object.entries(fields)
                .map((field) => field.join("="))
                .join(" ")}
            </p>
          </>
        ),
      },
      node,
    ]}
  />
);

/** The fields of a line of the audit log that the table shows. */
type Line = Partial<
  Record<"user" | "person" | "auth" | "operation" | "path" | "source_ip" | "error", string> & {
    status: number;
    body: Record<string, unknown>;
  }
>;

const lineOf = (entry: Entry) => (entry.record ?? {}) as Line;

/** The path, or for a change of settings their new values. */
const subjectOf = ({ path, body = {} }: Line) =>
  path?.endsWith("/config")
    ? [path !== "/v1/config" && path, ...Object.entries(body).map(([name, value]) => `${name}=${value ?? "(default)"}`)]
        .filter(Boolean)
        .join(" ")
    : path;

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
      { ...time, optional: true },
      { title: "User", optional: true, cell: (entry) => <Who {...lineOf(entry)} /> },
      {
        title: "Operation",
        kind: "main",
        cell: (entry) => (
          <>
            <button class="item" onClick={() => openDialog(<Detail entry={entry} />)}>
              {lineOf(entry).operation}
            </button>
            <p class="muted mono name">{subjectOf(lineOf(entry))}</p>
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
  <Modal title={lineOf(entry).operation ?? "Request"} kind="wide" onClose={useClose()}>
    <pre tabIndex={0}>{JSON.stringify(entry.record, null, 2)}</pre>
  </Modal>
);
