import { useState } from "preact/hooks";
import { copyObject, renameObject } from "../../api/copy";
import { listKeys, listObjects, versioningOf, type ObjectRef } from "../../api/objects";
import { v1 } from "../../api/rest";
import { KeyExists } from "../../api/upload";
import { plural } from "../../lib/format";
import { inParallel } from "../../lib/pool";
import { Check, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { useJobs } from "../jobs/follow";
import { folderOf, snapshotOf } from "./address";
import { useClosing } from "./closing";
import { noticingInterruption } from "./interruption";

interface Props {
  /** A key that ends with a slash stands for everything below it. */
  source: ObjectRef;
  rename?: boolean;
  onDone?: (key: string) => void;
}

const isFolder = (ref: ObjectRef) => ref.key.endsWith("/");

function targetOf(source: ObjectRef, form: Values): ObjectRef {
  const bucket = form.text("bucket") || source.bucket;
  let key = form.raw("key");
  if (isFolder(source) && !key.endsWith("/")) key += "/";
  if (!isFolder(source) && key.endsWith("/")) key += source.key.slice(folderOf(source.key).length);
  if (bucket === source.bucket && key === source.key) throw new Error("Choose another name.");
  if (bucket === source.bucket && isFolder(source) && key.startsWith(source.key))
    throw new Error("A folder cannot go into itself.");
  return { bucket, key };
}

async function transferObject(
  transfer: typeof renameObject | typeof copyObject,
  from: ObjectRef,
  to: ObjectRef,
  signal: AbortSignal,
) {
  try {
    await transfer(from, to, await versioningOf(to.bucket, signal), signal);
  } catch (error) {
    throw error instanceof KeyExists ? new Error(`“${to.key}” exists. Delete it first, or choose another name.`) : error;
  }
}

/** No job reads a snapshot, so the browser asks for each copy. */
async function copyFromSnapshot(source: ObjectRef, target: ObjectRef, signal: AbortSignal, onProgress: (text: string) => void) {
  const keys = await listKeys(source.bucket, source.key, signal);
  const versioning = await versioningOf(target.bucket, signal);
  let objects = 0;
  const soFar = () => `Copied ${objects} of ${plural(keys.length, "object")}.`;
  async function copyOne(key: string) {
    try {
      await copyObject({ ...source, key }, { ...target, key: target.key + key.slice(source.key.length) }, versioning, signal);
      objects++;
      onProgress(`${soFar()} Keep this page open. Cancel stops the rest.`);
    } catch (error) {
      if (!(error instanceof KeyExists))
        throw new Error(signal.aborted ? "The rest was cancelled." : `“${key}”: ${(error as Error).message}`, { cause: error });
    }
  }
  await inParallel(keys, 4, copyOne).catch((error) => Promise.reject(new Error(`${soFar()} ${error.message}`)));
  if (objects < keys.length) throw new Error(`${soFar()} The new names of the others exist.`);
  return { objects };
}

/** Copies or renames an object or a folder. It never replaces an object. */
export function Transfer({ source, rename, onDone }: Props) {
  const [progress, setProgress] = useState("");
  const jobs = useJobs();
  const closing = useClosing(source.bucket, rename && isFolder(source) ? [source.key] : []);
  const verb = rename ? "Rename" : "Copy";
  const past = rename ? "Renamed" : "Copied";

  async function transferFolder(target: ObjectRef, form: Values, signal: AbortSignal) {
    if (!form.has("merge") && (await listObjects(target.bucket, { prefix: target.key, limit: 1 }, signal)).objects.length > 0)
      throw new Error(`The folder “${target.key}” exists, so nothing was ${past.toLowerCase()}.`);
    if (snapshotOf(source.bucket)) return noticingInterruption(() => copyFromSnapshot(source, target, signal, setProgress));
    const body = { action: verb.toLowerCase(), prefix: source.key, to_bucket: target.bucket, to_prefix: target.key };
    const stillPublic = await closing.close(form, signal);
    const result = await jobs.run(v1`/buckets/${source.bucket}/bulk`, [body], past.toLowerCase(), signal);
    return { ...result, warnings: [...result.warnings, ...stillPublic] };
  }

  async function run(form: Values, signal: AbortSignal) {
    const target = targetOf(source, form);
    if (isFolder(source)) {
      const result = await transferFolder(target, form, signal);
      return { ...result, done: `${past} ${plural(result.objects, "object")}.` };
    }
    await transferObject(rename ? renameObject : copyObject, source, target, signal);
    if (!signal.aborted) onDone?.(target.key);
  }

  return (
    <FormDialog title={`${verb} ${source.key}`} submit={verb} done={`${past}.`} onSubmit={run}>
      {!rename && (
        <Field label="To bucket" name="bucket" required defaultValue={snapshotOf(source.bucket)?.source ?? source.bucket} />
      )}
      <Field label="New name" name="key" required defaultValue={source.key} help="The full key, with its folders." />
      {isFolder(source) && (
        <Check name="merge" label="Merge with an existing folder" help="An object whose new name exists stays where it is." />
      )}
      {closing.choice}
      <p class="muted">
        The current version is copied with its metadata, tags and encryption, but without its ACL and lock.
        {rename &&
          " The old name is deleted after that. With versioning or undo it keeps its versions, so the data counts twice toward a quota."}
      </p>
      {jobs.progress}
      {progress && (
        <p class="muted" role="status">
          {progress}
        </p>
      )}
    </FormDialog>
  );
}
