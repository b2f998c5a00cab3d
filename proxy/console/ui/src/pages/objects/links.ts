// Hands an object to the browser, which streams it without the console.
import { stubOf } from "../../api/archive";
import { hasStatus } from "../../api/errors";
import { baseName, headObject, privateLink, type ObjectRef } from "../../api/objects";
import { get, v1 } from "../../api/rest";
import { liveSession } from "../../api/session";
import { presignedURL } from "../../api/sigv4";
import { now } from "../../api/transport";
import { bytes, plural } from "../../lib/format";
import { toast, toastError } from "../../ui/Toasts";

function follow(link: Promise<string>, attributes: Partial<HTMLAnchorElement>) {
  link.then(
    (href) => Object.assign(document.createElement("a"), { href, rel: "noopener noreferrer" }, attributes).click(),
    toastError,
  );
}

/** A browser does not say why a download failed, so a missing or archived object is reported here. */
async function downloadLink(ref: ObjectRef) {
  const stub = await headObject(ref)
    .then((headers) => stubOf(ref, headers))
    .catch((error) => {
      if (hasStatus(error, 404)) throw new Error(`“${baseName(ref.key)}” no longer exists.`);
      return undefined; // the download may still work
    });
  if (stub) throw new Error(`“${baseName(ref.key)}” is archived. Restore it first.`);
  return privateLink(ref);
}

export const download = (ref: ObjectRef) => follow(downloadLink(ref), { download: "" });

/** A dry run comes first, because a browser does not say why a download failed. */
async function folderLink(bucket: string, prefix: string) {
  const path = v1`/buckets/${bucket}/zip`;
  const size = await get<{ objects: number; bytes: number; escaped?: number }>(path, undefined, { prefix, dry_run: true });
  toast(`Downloading ${plural(size.objects, "object")}, ${bytes(size.bytes)}.`);
  if (size.escaped)
    toast(
      `The zip file percent-encodes ${plural(size.escaped, "name")} that would be unsafe to extract, such as “..” or one with a backslash.`,
      "warn",
    );
  return presignedURL(path, { prefix }, 60, (await liveSession()).temporary, now());
}

export const downloadFolder = (bucket: string, prefix: string) => follow(folderLink(bucket, prefix), { download: "" });

/** The type is forced, so that a page with a misleading name is not run. */
export const openPDF = (ref: ObjectRef) =>
  follow(privateLink(ref, { type: "application/pdf", inline: true }), { target: "_blank" });
