import { restoreVersion } from "../../api/copy";
import {
  baseName,
  hasGrants,
  headObject,
  isAbsent,
  listObjects,
  unlessRefused,
  versioningOf,
  type ObjectRef,
} from "../../api/objects";
import type { StoredObject } from "../../api/types";
import { instant } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Editing } from "../../ui/Editing";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";

type Source = Required<ObjectRef>;

/** Describes what a restore destroys. Unless versioning is enabled, the copy replaces the key's null version. */
async function lossOf(source: Source, signal: AbortSignal): Promise<string | undefined> {
  const versioning = await versioningOf(source.bucket, signal);
  if (versioning === "enabled" || source.version === "null") return;
  const unknown =
    "If versioning is suspended, the copy destroys the version that was written without versioning, which may be the current one.";
  try {
    const modified = (await headObject({ ...source, version: "null" }, signal)).get("last-modified");
    return versioning && modified
      ? `Versioning is suspended, so the copy destroys the version of ${instant(modified)}. To keep it, enable versioning first.`
      : unknown;
  } catch (error) {
    return isAbsent(error) ? undefined : (unlessRefused(error) ?? unknown);
  }
}

/** Reports whether the version or the current object may have grants, which the copy does not get. */
async function dropsGrants(source: Source, signal: AbortSignal): Promise<boolean> {
  const check = (ref: ObjectRef) => hasGrants(ref, signal).catch((error) => unlessRefused(error) ?? !isAbsent(error));
  return (await Promise.all([check(source), check({ ...source, version: undefined })])).includes(true);
}

export function Restore({ source, version }: { source: Source; version: StoredObject }) {
  const query = useQuery(source.version, async (signal) => {
    const [loss, grants] = await Promise.all([lossOf(source, signal), dropsGrants(source, signal)]);
    return { loss, grants };
  });

  async function restore(signal: AbortSignal) {
    const loss = await lossOf(source, signal);
    if (loss && loss !== query.data?.loss)
      throw new Error("The object or its bucket has changed. Read the warning, and try again.");
    await restoreVersion(source, signal);
  }

  return (
    <FormDialog
      title="Restore this version"
      submit="Restore"
      done="The version was restored."
      disabled={!query.data}
      confirm={query.data?.loss && baseName(source.key)}
      onSubmit={(_, signal) => restore(signal)}
    >
      <p>A copy of the version of {instant(version.modified)} becomes the current one.</p>
      <Loaded query={query}>
        {({ loss, grants }) => (
          <>
            {loss ? <Notice tone="warn">{loss}</Notice> : <p>All other versions are kept.</p>}
            {grants && (
              <Notice tone="warn">
                The restored object has a private ACL. Access through an ACL, such as public-read, ends until you set it again.
              </Notice>
            )}
          </>
        )}
      </Loaded>
    </FormDialog>
  );
}

async function findNewest({ bucket, key }: ObjectRef, signal: AbortSignal): Promise<StoredObject> {
  const page = await listObjects(bucket, { prefix: key, versions: true, limit: 100 }, signal);
  const newest = page.objects.find(({ name, deleted }) => name === key && !deleted);
  if (!newest) throw new Error(`“${baseName(key)}” has no recent version with content.`);
  if (newest.latest) throw new Error(`Someone else has restored or replaced “${baseName(key)}”.`);
  return newest;
}

/** A dialog that restores a deleted object from its newest version. */
export const restoringNewest = (object: ObjectRef) => (
  <Editing failure="Cannot restore this" load={(signal) => findNewest(object, signal)}>
    {(version) => <Restore source={{ ...object, version: version.version || "null" }} version={version} />}
  </Editing>
);
