import { useState } from "preact/hooks";
import { copyObject, renameObject } from "../../api/copy";
import { ApiError } from "../../api/errors";
import { deleteObject, headObject, listKeys, listObjects, unlessRefused, versioningOf, type ObjectRef } from "../../api/objects";
import { v1 } from "../../api/rest";
import { KeyExists } from "../../api/upload";
import { plural } from "../../lib/format";
import { inParallel } from "../../lib/pool";
import { Check, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { useJobs } from "../jobs/follow";
import { snapshotOf } from "./address";
import { useClosing } from "./closing";
import { destinationOf, isFolder } from "./destination";
import { noticingInterruption } from "./interruption";

interface Props {
  /** A key that ends with a slash stands for everything below it. */
  source: ObjectRef;
  rename?: boolean;
  onDone?: (key: string) => void;
}

const gone = ({ key }: ObjectRef) => new Error(`“${key}” no longer exists.`);

const hasKeys = async ({ bucket, key }: ObjectRef, signal: AbortSignal) =>
  (await listObjects(bucket, { prefix: key, limit: 1 }, signal)).objects.length > 0;

/** The top of a bucket has no marker, so the job leaves that of a folder whose contents went there. */
async function removeMarker(folder: ObjectRef) {
  const headers = await headObject(folder).catch(unlessRefused);
  if (headers?.get("content-length") === "0") await deleteObject(folder);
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
    if (error instanceof ApiError && error.status === 404 && error.code !== "NoSuchBucket") throw gone(from);
    throw error instanceof KeyExists ? new Error(`“${to.key}” exists. Delete it first, or choose another name.`) : error;
  }
}

/** No job reads a snapshot, so the browser asks for each copy. */
async function copyFromSnapshot(source: ObjectRef, target: ObjectRef, signal: AbortSignal, onProgress: (text: string) => void) {
  // A folder's own marker has no name at the top of a bucket.
  const keys = (await listKeys(source.bucket, source.key, signal)).filter((key) => target.key || key !== source.key);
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
    if (!(await hasKeys(source, signal))) throw gone(source);
    if (target.key && !form.has("merge") && (await hasKeys(target, signal)))
      throw new Error(`The folder “${target.key}” exists, so nothing was ${past.toLowerCase()}.`);
    if (snapshotOf(source.bucket)) return noticingInterruption(() => copyFromSnapshot(source, target, signal, setProgress));
    const body = { action: verb.toLowerCase(), prefix: source.key, to_bucket: target.bucket, to_prefix: target.key };
    const stillPublic = await closing.close(form, signal);
    const result = await jobs.run(v1`/buckets/${source.bucket}/bulk`, [body], past.toLowerCase(), signal);
    if (rename && !target.key) await removeMarker(source);
    return { ...result, warnings: [...result.warnings, ...stillPublic] };
  }

  async function run(form: Values, signal: AbortSignal) {
    const target = destinationOf(source, form.text("bucket") || source.bucket, form.raw("key"));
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
      <Field
        label="New name"
        name="key"
        required
        defaultValue={source.key}
        help="The full key, with its folders. / is the top of the bucket."
      />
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
