import { useState } from "preact/hooks";
import { copyObject, renameObject } from "../../api/copy";
import { listKeys, versioningOf, type ObjectRef } from "../../api/objects";
import { KeyExists } from "../../api/upload";
import { count, plural } from "../../lib/format";
import { inParallel } from "../../lib/pool";
import { Check, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { folderOf, snapshotOf } from "./address";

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

/** Copies or renames an object or a folder. It never replaces an object. */
export function Transfer({ source, rename, onDone }: Props) {
  const [progress, setProgress] = useState<{ done: number; total: number }>();
  const verb = rename ? "Rename" : "Copy";
  const past = rename ? "renamed" : "copied";

  async function run(form: Values, signal: AbortSignal) {
    const target = targetOf(source, form);
    const newKey = (key: string) => target.key + key.slice(source.key.length);
    const skip = form.has("skip");
    let keys = [source.key];
    if (isFolder(source)) {
      keys = await listKeys(source.bucket, source.key, signal);
      const taken = new Set(skip ? [] : await listKeys(target.bucket, target.key, signal));
      const clash = keys.map(newKey).find((key) => taken.has(key));
      if (clash) throw new Error(`“${clash}” exists, so nothing was ${past}.`);
    }
    const versioning = await versioningOf(target.bucket, signal);
    let done = 0;
    let skipped = 0;
    await inParallel(keys, 4, async (key) => {
      try {
        await (rename ? renameObject : copyObject)({ ...source, key }, { ...target, key: newKey(key) }, versioning, signal);
        setProgress({ done: ++done, total: keys.length });
      } catch (error) {
        if (!(error instanceof KeyExists)) throw new Error(`“${key}”: ${(error as Error).message}`);
        if (!skip) throw new Error(`“${newKey(key)}” exists. Delete it first, or choose another name.`);
        skipped++;
      }
    });
    if (!signal.aborted) onDone?.(target.key);
    return { warnings: skipped > 0 ? [`${plural(skipped, "object")} not ${past}, because the new name exists`] : [] };
  }

  return (
    <FormDialog title={`${verb} ${source.key}`} submit={verb} done={rename ? "Renamed." : "Copied."} onSubmit={run}>
      {!rename && (
        <Field label="To bucket" name="bucket" required defaultValue={snapshotOf(source.bucket)?.source ?? source.bucket} />
      )}
      <Field label="New name" name="key" required defaultValue={source.key} help="The full key, with its folders." />
      {isFolder(source) && <Check name="skip" label="Skip objects whose new name exists" help="They stay where they are." />}
      <p class="muted">
        The current version is copied with its metadata, tags and encryption, but without its ACL and lock.
        {rename && " The old name is deleted after that, and keeps any older versions."}
      </p>
      {progress && (
        <p class="muted" role="status">
          {count(progress.done)} of {plural(progress.total, "object")} {past}. Cancel stops the rest.
        </p>
      )}
    </FormDialog>
  );
}
