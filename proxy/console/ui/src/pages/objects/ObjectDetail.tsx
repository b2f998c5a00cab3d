import { Copy, Download, Link, Pencil, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { stubOf } from "../../api/archive";
import { hasStatus } from "../../api/errors";
import { baseName, headObject } from "../../api/objects";
import { bytes, count, dateTime, instant } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { Modal, openDialog } from "../../ui/Dialog";
import { Facts } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { folderOf, showObject, snapshotOf } from "./address";
import { Archived } from "./Archived";
import { DeleteEntries } from "./DeleteEntries";
import { download } from "./links";
import { Preview } from "./Preview";
import { useRights } from "./rights";
import { Share } from "./Share";
import { Tags } from "./Tags";
import { Transfer } from "./Transfer";
import { Versions } from "./Versions";

export function ObjectDetail({ bucket, name: key }: { bucket: string; name: string }) {
  const close = () => showObject();
  const object = { bucket, key };
  const rights = useRights(bucket, folderOf(key));
  const [restoring, setRestoring] = useState(false);
  async function load(signal: AbortSignal) {
    const headers = await headObject(object, signal);
    const stub = await stubOf(object, headers, signal);
    setRestoring(stub?.state === "restoring");
    return { headers, stub };
  }
  const query = useQuery(key, load, restoring ? 3000 : undefined);
  const remove = <DeleteEntries bucket={bucket} prefix={folderOf(key)} keys={[key]} onDone={close} />;
  return (
    <Modal title={baseName(key)} kind="drawer" onClose={close}>
      {hasStatus(query.error, 404) ? (
        <Notice tone="plain">This object is deleted, or never existed.</Notice>
      ) : (
        <Loaded query={query}>
          {({ headers, stub }) => (
            <>
              <div class="row wrap">
                <Button kind="primary" icon={Download} disabled={!!stub} onClick={() => download(object)}>
                  Download
                </Button>
                <Button icon={Link} onClick={() => openDialog(<Share object={object} />)}>
                  Share
                </Button>
                <Button icon={Copy} disabled={!!stub} onClick={() => openDialog(<Transfer source={object} />)}>
                  Copy
                </Button>
                {rights.delete && (
                  <>
                    <Button
                      icon={Pencil}
                      disabled={!!stub}
                      onClick={() => openDialog(<Transfer source={object} rename onDone={showObject} />)}
                    >
                      Rename
                    </Button>
                    <Button icon={Trash2} onClick={() => openDialog(remove)}>
                      Delete
                    </Button>
                  </>
                )}
              </div>
              {stub ? (
                <Archived object={object} stub={stub} />
              ) : (
                <Preview key={headers.get("etag")} object={object} headers={headers} />
              )}
              <Facts rows={[["Key", <span class="name">{key}</span>], ...factsOf(headers)]} />
              <Tags object={object} editable={rights.tag} />
            </>
          )}
        </Loaded>
      )}
      {!snapshotOf(bucket) && <Versions object={object} rights={rights} />}
    </Modal>
  );
}

function factsOf(headers: Headers): [string, string | null][] {
  const size = Number(headers.get("content-length"));
  const modified = headers.get("last-modified");
  const until = headers.get("x-amz-object-lock-retain-until-date");
  const restored = /expiry-date="(.+)"/.exec(headers.get("x-amz-restore") ?? "")?.[1];
  const expires = /expiry-date="([^"]+)"/.exec(headers.get("x-amz-expiration") ?? "")?.[1];
  const metadata = [...headers].filter(([name]) => name.startsWith("x-amz-meta-"));
  return [
    ["Size", size < 1024 ? bytes(size) : `${bytes(size)} (${count(size)} bytes)`],
    ["Type", headers.get("content-type")],
    ["Modified", modified && instant(modified)],
    ["Version", headers.get("x-amz-version-id")],
    ["ETag", headers.get("etag")?.replaceAll('"', "") ?? null],
    ["Storage class", headers.get("x-amz-storage-class")],
    ["Restored until", restored ? dateTime(restored) : null],
    ["Expires", expires ? dateTime(expires) : null],
    ["Encryption", headers.get("x-amz-server-side-encryption")],
    ["Locked until", until && `${dateTime(until)} (${headers.get("x-amz-object-lock-mode")?.toLowerCase()})`],
    ["Legal hold", headers.get("x-amz-object-lock-legal-hold")],
    ...metadata.map(([name, value]): [string, string] => [name.replace("x-amz-meta-", "Metadata: "), value]),
  ];
}
