import { ChevronRight, FolderDown, FolderPlus, FolderUp, Settings2, Upload } from "lucide-preact";
import { Fragment } from "preact";
import { useRef } from "preact/hooks";
import { may } from "../../api/caller";
import type { PublicAccess } from "../../api/public";
import { get, v1 } from "../../api/rest";
import type { Bucket } from "../../api/types";
import { uploadSafely } from "../../api/upload";
import { href } from "../../app/router";
import { bytes } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { PageHeader } from "../../ui/Layout";
import { toast } from "../../ui/Toasts";
import { describeUsage } from "../buckets/Backend";
import { PublicBadge, SharingButtons, usePublicAccess } from "../buckets/Sharing";
import { snapshotOf } from "./address";
import { DropZone } from "./DropZone";
import { downloadFolder } from "./links";
import { Listing } from "./Listing";
import { noRights, useRights } from "./rights";
import { enqueue } from "./uploads";

export type Place = { bucket: string; prefix: string };

export function Folder({ bucket, prefix }: Place) {
  const { data: details } = useQuery(bucket, (signal) => get<Bucket>(v1`/buckets/${bucket}`, signal), 15_000);
  const access = usePublicAccess(bucket);
  const rights = useRights(bucket, prefix);
  const files = useRef<HTMLInputElement>(null);
  const folder = useRef<HTMLInputElement>(null);
  const usage = details?.usage;

  function chosen({ currentTarget: input }: { currentTarget: HTMLInputElement }) {
    enqueue(
      bucket,
      [...(input.files ?? [])].map((file) => ({ key: prefix + (file.webkitRelativePath || file.name), file })),
    );
    if (input === folder.current)
      toast("Browsers leave out empty folders here. To keep them, drop the folder on the page.", "plain");
    input.value = "";
  }

  return (
    <>
      <PageHeader
        title={bucket}
        back={may("Administer") ? ["Buckets", href("buckets")] : undefined}
        about={
          usage && `${describeUsage(usage, details.backend)}${usage.quota_bytes ? ` · quota ${bytes(usage.quota_bytes)}` : ""}`
        }
      >
        {details && (
          <a class="button" href={href("buckets", bucket)}>
            <Settings2 size={16} /> Bucket settings
          </a>
        )}
        <SharingButtons bucket={bucket} prefix={prefix} access={access} />
        <Button icon={FolderDown} onClick={() => downloadFolder(bucket, prefix)}>
          Download as zip
        </Button>
        {rights.write && (
          <>
            <Button icon={FolderPlus} onClick={() => openDialog(<NewFolder bucket={bucket} prefix={prefix} />)}>
              New folder
            </Button>
            <Button icon={FolderUp} onClick={() => folder.current?.click()}>
              Upload a folder
            </Button>
            <Button icon={Upload} kind="primary" onClick={() => files.current?.click()}>
              Upload files
            </Button>
          </>
        )}
        <input ref={files} type="file" multiple hidden onChange={chosen} />
        <input ref={folder} type="file" hidden onChange={chosen} {...{ webkitdirectory: true }} />
      </PageHeader>
      <div class="card">
        <Listing
          bucket={bucket}
          prefix={prefix}
          versioned={details?.versioning !== "off"}
          access={access}
          rights={rights}
          heading={<Breadcrumbs bucket={bucket} prefix={prefix} access={access} />}
        />
      </div>
      <DropZone bucket={bucket} prefix={prefix} />
    </>
  );
}

export function SnapshotFolder({ bucket, prefix }: Place) {
  const { source } = snapshotOf(bucket)!;
  return (
    <>
      <PageHeader title={bucket} back={[source, href("buckets", source)]} about="A read-only snapshot.">
        <Button icon={FolderDown} onClick={() => downloadFolder(bucket, prefix)}>
          Download as zip
        </Button>
      </PageHeader>
      <div class="card">
        <Listing
          bucket={bucket}
          prefix={prefix}
          versioned={false}
          rights={noRights}
          heading={<Breadcrumbs bucket={bucket} prefix={prefix} />}
        />
      </div>
    </>
  );
}

function Breadcrumbs({ bucket, prefix, access }: Place & { access?: PublicAccess }) {
  const parts = prefix.match(/[^/]*\/|[^/]+$/g) ?? [];
  return (
    <nav class="breadcrumbs grow" aria-label="Folder">
      <a href={href("objects", bucket)}>{bucket}</a>
      {parts.map((part, i) => (
        <Fragment key={i}>
          <ChevronRight size={14} />
          <a class="name" href={href("objects", bucket, { prefix: parts.slice(0, i + 1).join("") })}>
            {part.replace(/(.)\/$/, "$1")}
          </a>
        </Fragment>
      ))}
      <PublicBadge access={access} prefix={prefix} />
    </nav>
  );
}

const NewFolder = ({ bucket, prefix }: Place) => (
  <FormDialog
    title="New folder"
    submit="Create"
    onSubmit={(form, signal) => uploadSafely({ bucket, key: `${prefix}${form.text("name")}/` }, new Blob(), undefined, signal)}
  >
    <Field
      label="Name"
      name="name"
      required
      pattern="(?!\s*\.\.?\s*$)[^\/]*[^\/\s][^\/]*"
      title="A name without slashes, other than . and .."
    />
  </FormDialog>
);
