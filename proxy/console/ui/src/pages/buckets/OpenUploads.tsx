import { Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { bucketPath, getXML, objectPath } from "../../api/s3";
import { call } from "../../api/session";
import { textOf } from "../../api/xml";
import { dateTime } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";

type Upload = { key: string; id: string; began: string };

async function listUploads(bucket: string, after: Upload | undefined, signal: AbortSignal) {
  const cursor = { "key-marker": after?.key, "upload-id-marker": after?.id };
  const page = await getXML(bucketPath(bucket), { uploads: "", "max-uploads": 100, "encoding-type": "url", ...cursor }, signal);
  const uploads = [...page.querySelectorAll("Upload")].map((upload) => ({
    key: decodeURIComponent(textOf(upload, "Key").replaceAll("+", " ")),
    id: textOf(upload, "UploadId"),
    began: textOf(upload, "Initiated"),
  }));
  return { uploads, more: textOf(page, "IsTruncated") === "true" };
}

/** The multipart uploads that were neither completed nor aborted. */
export function OpenUploads({ bucket }: { bucket: string }) {
  const [after, setAfter] = useState<Upload>();
  const query = useQuery(after?.id ?? "", (signal) => listUploads(bucket, after, signal));
  return (
    <Modal title="Open uploads" kind="wide" onClose={useClose()}>
      <Loaded query={query}>
        {({ uploads, more }) => (
          <>
            {uploads.length === 0 ? (
              <p class="muted">No upload is open.</p>
            ) : (
              <Table
                label="Open uploads"
                rows={uploads}
                id={({ id }) => id}
                columns={[
                  { title: "Key", kind: "main", cell: ({ key }) => <span class="name">{key}</span> },
                  { title: "Began", cell: ({ began }) => <span class="muted">{dateTime(began)}</span> },
                  {
                    title: "Actions",
                    kind: "narrow",
                    cell: (upload) => (
                      <IconButton
                        icon={Trash2}
                        label={`Abort ${upload.key}`}
                        onClick={() => openDialog(<Abort bucket={bucket} upload={upload} />)}
                      />
                    ),
                  },
                ]}
              />
            )}
            {more && <Button onClick={() => setAfter(uploads.at(-1))}>Next</Button>}
          </>
        )}
      </Loaded>
    </Modal>
  );
}

const Abort = ({ bucket, upload }: { bucket: string; upload: Upload }) => (
  <FormDialog
    title={`Abort ${upload.key}`}
    submit="Abort"
    danger
    done="The upload was aborted."
    onSubmit={async () =>
      void (await call({ method: "DELETE", path: objectPath(bucket, upload.key), query: { uploadId: upload.id } }))
    }
  >
    <p>Its parts are deleted, and no longer count toward the quota. If a client is still sending it, that client fails.</p>
  </FormDialog>
);
