import { v1 } from "../../api/rest";
import { plural } from "../../lib/format";
import { FormDialog } from "../../ui/FormDialog";
import { useJobs } from "../jobs/follow";
import type { Place } from "./Folder";

/** With a search, only the names in the folder that start with it are restored. */
export function RestoreFolder({ bucket, prefix, search = "" }: Place & { search?: string }) {
  const jobs = useJobs();
  async function restore(closed: AbortSignal) {
    const body = { prefix: prefix + search, deleted: true };
    const result = await jobs.run(v1`/buckets/${bucket}/rollback`, [body], "restored", closed);
    return { ...result, done: `Restored ${plural(result.objects, "object")}.` };
  }
  const folder = prefix ? "in this folder and its subfolders" : "in the whole bucket";
  return (
    <FormDialog
      title={`Restore ${search ? "all matches" : prefix || bucket}`}
      submit="Restore"
      onSubmit={(_, signal) => restore(signal)}
    >
      <p>
        Each deleted object {search ? `whose key starts with “${prefix + search}”` : folder} gets its newest version back,
        whenever it was deleted. Nothing else changes.
      </p>
      {jobs.progress}
    </FormDialog>
  );
}
