import { may } from "../../api/caller";
import { parseBytes } from "../../api/parse";
import type { Schema } from "../../api/types";
import { bytes, count, exactBytes, plural, sizeWithSaving } from "../../lib/format";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts, Stat } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Saving } from "../../ui/Saving";
import { Badge } from "../../ui/Status";
import { changeBucket, editing, Property, type BucketProps } from "./Property";

/** Says what a bucket stores. A cached bucket counts only its copies, so that it may have many objects and store none. */
export const describeUsage = (usage: Schema["Usage"], backend?: string) =>
  `${plural(usage.objects, backend ? "cached object" : "object")} · ${sizeWithSaving(usage)}`;

/** Belongs in each dialog that deletes objects. */
export const DeletesInBackend = ({ bucket }: { bucket?: Schema["Bucket"] }) =>
  bucket?.backend ? (
    <Notice tone="warn">
      Objects are also deleted in the backend, {bucket.backend}. To delete only the cached copies, start the job “evict”.
    </Notice>
  ) : null;

export function CacheStats({ usage, cache }: { usage?: Schema["Usage"]; cache: Schema["CacheFigures"] }) {
  const reads = cache.hits + cache.misses;
  return (
    <div class="stats">
      <Stat label="Copies" value={usage ? bytes(usage.bytes) : "Unknown"}>
        {usage && `${plural(usage.objects, "object")}, before redundancy`}
        <Saving of={usage} />
      </Stat>
      <Stat label="Hits" value={count(cache.hits)}>
        {bytes(cache.hit_bytes)}
        {reads > 0 && `, ${Math.floor((100 * cache.hits) / reads)}% of reads`}
      </Stat>
      <Stat label="Misses" value={count(cache.misses)}>
        {bytes(cache.miss_bytes)}
      </Stat>
      <Stat label="Fetched" value={bytes(cache.fetched_bytes)}>
        since the nodes started
      </Stat>
    </div>
  );
}

export const Backend = ({ bucket }: BucketProps) => (
  <Property
    title="Backend"
    about="Makes the bucket a cache in front of another S3 store."
    editor={may("Administer") && editing(bucket, Editor)}
  >
    <Facts
      rows={
        bucket.backend
          ? [
              ["Location", bucket.backend],
              ["Size limit", bucket.backend_size ? bytes(bucket.backend_size) : "No limit"],
              ["Copies are checked", checkedWhen(bucket.backend_max_age)],
              ["Written through", bucket.cache && bytes(bucket.cache.written_bytes)],
              ["Evicted", bucket.cache && bytes(bucket.cache.evicted_bytes)],
              ["Backend errors", bucket.cache && count(bucket.cache.errors)],
            ]
          : [["State", <Badge>Off</Badge>]]
      }
    />
  </Property>
);

const Editor = ({ bucket }: BucketProps) => (
  <FormDialog
    title="Edit the backend"
    submit="Save"
    done="The backend was changed."
    onSubmit={async (form) => {
      const backend = form.text("backend");
      const limits = { backend_size: await parseBytes(form.text("size")), backend_max_age: form.text("age") };
      const slashes = bucket.trim_slashes ? { trim_slashes: false } : {};
      return changeBucket(bucket, backend ? { backend, ...limits, ...slashes } : { backend });
    }}
  >
    <Field
      label="Location"
      name="backend"
      placeholder="REMOTE/BUCKET[/PREFIX]"
      defaultValue={bucket.backend ?? ""}
      help="It can change only while the bucket stores nothing. Writes and deletes go to the backend."
    />
    <Field
      label="Size limit"
      name="size"
      placeholder="No limit"
      defaultValue={bucket.backend_size ? exactBytes(bucket.backend_size) : ""}
      help="Such as 500 GiB. Above it, some copies are evicted."
    />
    <Field
      label="Maximum age"
      name="age"
      placeholder="0s"
      defaultValue={bucket.backend_max_age ?? ""}
      help="Such as 10m. An older copy is compared with the backend when it is read. With none, no copy ever is."
    />
    {bucket.trim_slashes && (
      <p class="muted">
        With a backend, keys are passed on as they are. The bucket then no longer ignores a leading slash (
        <code>trim_slashes</code>).
      </p>
    )}
  </FormDialog>
);

function checkedWhen(maxAge: string | undefined): string {
  if (maxAge === "none") return "Never";
  return maxAge && maxAge !== "0s" ? `After ${maxAge}` : "At each read";
}
