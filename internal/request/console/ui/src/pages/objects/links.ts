// Hands an object to the browser, which streams it without the console.
import { stubOf } from "../../api/archive";
import { baseName, headObject, privateLink, type ObjectRef } from "../../api/objects";
import { toastError } from "../../ui/Toasts";

function follow(link: Promise<string>, attributes: Partial<HTMLAnchorElement>) {
  link.then(
    (href) => Object.assign(document.createElement("a"), { href, rel: "noopener noreferrer" }, attributes).click(),
    toastError,
  );
}

/** A browser does not say why a download failed, so an archived object is reported here. */
async function downloadLink(ref: ObjectRef) {
  const stub = await headObject(ref)
    .then((headers) => stubOf(ref, headers))
    .catch(() => undefined); // the download may still work
  if (stub) throw new Error(`“${baseName(ref.key)}” is archived. Restore it first.`);
  return privateLink(ref);
}

export const download = (ref: ObjectRef) => follow(downloadLink(ref), { download: "" });

/** The type is forced, so that a page with a misleading name is not run. */
export const openPDF = (ref: ObjectRef) =>
  follow(privateLink(ref, { type: "application/pdf", inline: true }), { target: "_blank" });
