import { useState } from "preact/hooks";
import { deleteKeys, listObjects } from "../../api/objects";
import { get, v1 } from "../../api/rest";
import type { Bucket } from "../../api/types";
import { plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { FormDialog } from "../../ui/FormDialog";
import { DeletesInBackend } from "../buckets/Backend";
import type { Place } from "./Folder";

/** Deletes objects, and for a key that ends with a slash, everything below it. */
export function DeleteEntries({ bucket, prefix, keys, onDone }: Place & { keys: string[]; onDone?: () => void }) {
  const details = useQuery(bucket, (signal) => get<Bucket>(v1`/buckets/${bucket}`, signal));
  const [deleted, setDeleted] = useState(0);
  const folders = keys.filter((key) => key.endsWith("/"));
  const objects = keys.filter((key) => !key.endsWith("/"));
  const name = keys.length === 1 ? keys[0]!.slice(prefix.length).replace(/\/$/, "").trim() : "";

  async function run(signal: AbortSignal) {
    const remove = (batch: string[]) => deleteKeys(bucket, batch, signal).then(() => setDeleted((n) => n + batch.length));
    await remove(objects);
    for (const folder of folders) {
      let after: string | undefined;
      do {
        const page = await listObjects(bucket, { prefix: folder, after }, signal);
        await remove(page.objects.map((object) => object.name));
        after = page.next;
      } while (after);
    }
    onDone?.();
  }

  const parts = [
    objects.length > 0 && plural(objects.length, "object"),
    folders.length > 0 && `${plural(folders.length, "folder")} with all contents`,
  ];
  return (
    <FormDialog
      title={`Delete ${name || plural(keys.length, "item")}`}
      submit="Delete"
      done="Deleted."
      confirm={name || bucket}
      onSubmit={(_, signal) => run(signal)}
    >
      <p>
        This deletes {parts.filter(Boolean).join(" and ")}.{" "}
        {details.data?.versioning === "enabled"
          ? "The versions are kept, and can be restored under “Show deleted”."
          : "It cannot be undone."}
      </p>
      <DeletesInBackend bucket={details.data} />
      {deleted > 0 && (
        <p class="muted" role="status">
          {plural(deleted, "object")} deleted so far. Cancel stops the rest.
        </p>
      )}
    </FormDialog>
  );
}
