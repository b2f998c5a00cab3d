// Hands an object to the browser, which streams it without the console.
import { privateLink, type ObjectRef } from "../../api/objects";
import { toastError } from "../../ui/Toasts";

function follow(link: Promise<string>, attributes: Partial<HTMLAnchorElement>) {
  link.then(
    (href) => Object.assign(document.createElement("a"), { href, rel: "noopener noreferrer" }, attributes).click(),
    toastError,
  );
}

export const download = (ref: ObjectRef) => follow(privateLink(ref), { download: "" });

/** The type is forced, so that a page with a misleading name is not run. */
export const openPDF = (ref: ObjectRef) =>
  follow(privateLink(ref, { type: "application/pdf", inline: true }), { target: "_blank" });
