import { v1 } from "../../api/rest";
import { plural } from "../../lib/format";
import { FormDialog } from "../../ui/FormDialog";
import { useJobs } from "../jobs/follow";
import type { Place } from "./Folder";

export function RestoreFolder({ bucket, prefix }: Place) {
  const jobs = useJobs();
  async function restore(closed: AbortSignal) {
    const result = await jobs.run(v1`/buckets/${bucket}/rollback`, [{ prefix, deleted: true }], "restored", closed);
    return { ...result, done: `Restored ${plural(result.objects, "object")}.` };
  }
  return (
    <FormDialog title={`Restore ${prefix}`} submit="Restore" onSubmit={(_, signal) => restore(signal)}>
      <p>
        Each deleted object in this folder and its subfolders gets its newest version back, whenever it was deleted. Nothing else
        changes.
      </p>
      {jobs.progress}
    </FormDialog>
  );
}
