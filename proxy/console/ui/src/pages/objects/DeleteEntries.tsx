import { deleteKeys, withoutMissing } from "../../api/objects";
import { get, v1 } from "../../api/rest";
import type { Bucket } from "../../api/types";
import { count, plural, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { DeletesInBackend } from "../buckets/Backend";
import { useJobs } from "../jobs/follow";
import { useClosing } from "./closing";
import { countBelow, Extent } from "./Extent";
import type { Place } from "./Folder";

interface Props extends Place {
  /** A key that ends with a slash stands for everything below it. */
  keys?: string[];
  /** Selects all names in the folder that start with it. */
  search?: string;
  onDone?: () => void;
}

/** Deletes the objects of one page itself, and leaves folders and searches to jobs. */
export function DeleteEntries({ bucket, prefix, keys = [], search, onDone }: Props) {
  const details = useQuery(bucket, (signal) => get<Bucket>(v1`/buckets/${bucket}`, signal));
  const jobs = useJobs();
  const folders = keys.filter((key) => key.endsWith("/"));
  const objects = keys.filter((key) => !key.endsWith("/"));
  const name = keys.length === 1 ? keys[0]!.slice(prefix.length).replace(/\/$/, "").trim() : "";
  const prefixes = search ? [prefix + search] : folders;
  const closing = useClosing(bucket, prefixes);
  const extent = useQuery(bucket, (signal) => countBelow(bucket, prefixes, signal));

  async function run(form: Values, closed: AbortSignal) {
    const stillPublic = await closing.close(form, closed);
    const present = await withoutMissing(bucket, objects);
    const failures = await deleteKeys(bucket, present);
    const left = failures.length > 1 ? `${count(failures.length)} selected objects remain. ${failures[0]}` : (failures[0] ?? "");
    const bodies = prefixes.map((prefix) => ({ action: "delete", prefix }));
    const result = await jobs
      .run(v1`/buckets/${bucket}/bulk`, bodies, "deleted", closed)
      .catch((error) => Promise.reject(left ? new Error(`${sentence(error.message)} ${left}`) : error));
    let done = `Deleted ${plural(present.length - failures.length + result.objects, "object")}.`;
    if (present.length < objects.length)
      done += ` ${plural(objects.length - present.length, "object")} had already been deleted.`;
    if (left) throw new Error(`${done} ${left}`);
    if (!closed.aborted) onDone?.();
    return { done, warnings: [...result.warnings, ...stillPublic] };
  }

  const parts = [
    search && `all objects and folders here whose names start with “${search}”, on all pages`,
    objects.length > 0 && plural(objects.length, "object"),
    folders.length > 0 && `${plural(folders.length, "folder")} with all contents`,
  ];
  const subject = search ? "The search matches" : folders.length > 1 ? "The folders have" : "The folder has";
  return (
    <FormDialog
      title={`Delete ${search ? "all matches" : name || plural(keys.length, "item")}`}
      submit="Delete"
      confirm={name || bucket}
      disabled={prefixes.length > 0 && !extent.data && !extent.error}
      onSubmit={run}
    >
      <p>
        This deletes {parts.filter(Boolean).join(" and ")}.{" "}
        {details.data?.versioning === "enabled"
          ? `The versions are kept${details.data.undo ? ` for ${details.data.undo}` : ""}, and can be restored under “Show deleted”.`
          : `It cannot be undone${details.data ? "" : ", unless the bucket has versioning"}.`}
      </p>
      {prefixes.length > 0 && <Extent subject={subject} query={extent} />}
      <DeletesInBackend bucket={details.data} />
      {closing.choice}
      {jobs.progress}
    </FormDialog>
  );
}
