// Follows one log on several nodes.
import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { inParallel } from "../../lib/pool";
import { describe, describeFields, type Line } from "./describe";

type Page = Schema["LogPage"];

export type Entry = Page["entries"][number] & {
  id: number;
  /** The address of the node. */
  node: string;
  /** What the row and its details show, which a search can find, in lower case. */
  text: string;
};

/** The most that one request returns. */
export const entriesPerNode = 1000;

export class Follower {
  private tails = new Map<string, { cursor: string; entries: Entry[] }>();
  private lastID = 0;

  constructor(
    private log: string,
    private severity: string,
  ) {}

  /** Returns the latest entries, newest first, and why some nodes gave none. It fails if no node answers. */
  async poll(nodes: { id: string; addresses: { public: string } }[], signal: AbortSignal) {
    const failures: { node: string; error: Error }[] = [];
    await inParallel(nodes, 4, ({ id, addresses }) =>
      this.read(id, addresses.public, signal).catch((error) => failures.push({ node: addresses.public, error })),
    );
    if (failures[0] && failures.length === nodes.length) throw failures[0].error;
    const entries = nodes.flatMap(({ id }) => this.tails.get(id)?.entries ?? []);
    return { entries: entries.sort((a, b) => Date.parse(b.time) - Date.parse(a.time) || b.id - a.id), failures };
  }

  private async read(id: string, node: string, signal: AbortSignal): Promise<void> {
    const old = this.tails.get(id);
    const query = {
      log: this.log,
      severity: this.severity || undefined,
      limit: entriesPerNode,
      cursor: old?.cursor || undefined,
    };
    const page = await get<Page>(v1`/nodes/${id}/log`, signal, query);
    if (old && (page.more || page.missed)) {
      this.tails.delete(id); // the log has run ahead, or the node has restarted
      return this.read(id, node, signal);
    }
    const fresh = page.entries.map((entry) => {
      const text = entry.record
        ? [...Object.values(describe(entry.record as Line)), JSON.stringify(entry.record)].join(" ")
        : [entry.message, describeFields(entry.fields), node].join(" ");
      return { ...entry, id: ++this.lastID, node, text: text.toLowerCase() };
    });
    this.tails.set(id, { cursor: page.cursor, entries: [...(old?.entries ?? []), ...fresh].slice(-entriesPerNode) });
  }
}
