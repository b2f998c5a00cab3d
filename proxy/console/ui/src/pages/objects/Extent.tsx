// How much a delete of folders or matches takes.
import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { bytes, plural, sentence } from "../../lib/format";
import { inParallel } from "../../lib/pool";
import type { Query } from "../../lib/query";

interface Count {
  objects: number;
  bytes: number;
  /** There are more. */
  truncated: boolean;
}

/** Reads one page of sums for each prefix, so that the wait does not grow with the folder. */
export async function countBelow(bucket: string, prefixes: string[], signal: AbortSignal): Promise<Count> {
  const total = { objects: 0, bytes: 0, truncated: false };
  await inParallel(prefixes, 4, async (prefix) => {
    const page = await get<Schema["FolderSizes"]>(v1`/buckets/${bucket}/sizes`, signal, { prefix });
    total.objects += page.objects;
    total.bytes += page.bytes;
    total.truncated ||= !!page.next;
  });
  return total;
}

/** The subject begins the sentence, as in "The folder has". */
export function Extent({ subject, query: { data, error } }: { subject: string; query: Query<Count> }) {
  let text = "Counting…";
  if (data) text = `${subject} ${data.truncated ? "at least " : ""}${plural(data.objects, "object")}, ${bytes(data.bytes)}.`;
  else if (error) text = `The objects cannot be counted. ${sentence(error.message)}`;
  return (
    <p class="strong" aria-live="polite">
      {text}
    </p>
  );
}
