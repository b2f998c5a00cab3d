// The upload queue. It keeps running while the user visits other pages.
import { retrying } from "../../api/multipart";
import { versioningOf } from "../../api/objects";
import type { Bucket } from "../../api/types";
import { KeyExists, uploadFile, uploadSafely } from "../../api/upload";
import { route } from "../../app/router";
import { refresh } from "../../lib/query";
import { Store } from "../../lib/store";

export interface Source {
  key: string;
  file: Blob;
  /** The user has agreed to replace an existing object. */
  replace?: boolean;
}

export interface Upload extends Source {
  id: number;
  bucket: string;
  state: "waiting" | "sending" | "done" | "failed" | "exists" | "cancelled";
  /** Shared by the files that were added together. */
  batch: { versioning?: Bucket["versioning"] | "unknown" };
  sent: number;
  error?: string;
  abort?: AbortController;
}

// With two parts per file, this leaves two of the browser's six connections for the rest of the console.
const filesAtOnce = 2;
const redrawMs = 100;

export const uploads = new Store<Upload[]>([]);
let waiting: Upload[] = [];
let running = 0;
let lastID = 0;
let redraw: number | undefined;

export const isActive = (upload: Upload) => upload.state === "waiting" || upload.state === "sending";

const needsDecision = (upload: Upload) => upload.state === "failed" || upload.state === "exists";

/** Uploads are changed in place. This publishes the changes a few times a second. */
function publish() {
  redraw ??= setTimeout(() => {
    redraw = undefined;
    uploads.set([...uploads.value]);
  }, redrawMs);
}

export function enqueue(bucket: string, sources: Source[]) {
  const batch = {};
  const added = sources.map(({ key, file, replace }): Upload => ({
    id: ++lastID,
    bucket,
    key,
    file,
    replace,
    batch,
    state: "waiting",
    sent: 0,
  }));
  const idle = !uploads.value.some(isActive);
  uploads.set(uploads.value.filter((upload) => !idle || needsDecision(upload)).concat(added));
  waiting = added.reverse().concat(waiting);
  while (running < filesAtOnce && waiting.length > 0) void work();
}

async function work() {
  running++;
  for (let upload; (upload = waiting.pop());) {
    if (upload.state === "waiting") await send(upload);
  }
  running--;
  refresh();
}

async function send(upload: Upload) {
  const { signal } = (upload.abort = new AbortController());
  upload.state = "sending";
  publish();
  try {
    const { bucket, key, file, batch } = upload;
    const onProgress = (sent: number) => {
      upload.sent = sent;
      publish();
    };
    if (upload.replace) await uploadFile({ bucket, key }, file, signal, onProgress);
    else {
      batch.versioning ??= (await retrying(signal, () => versioningOf(bucket, signal))) ?? "unknown";
      await uploadSafely(
        { bucket, key },
        file,
        batch.versioning === "unknown" ? undefined : batch.versioning,
        signal,
        onProgress,
      );
    }
    upload.state = "done";
    upload.sent = upload.file.size;
  } catch (error) {
    upload.state = signal.aborted ? "cancelled" : error instanceof KeyExists ? "exists" : "failed";
    upload.error = (error as Error).message;
  }
  publish();
}

export function cancel(upload: Upload) {
  if (upload.state === "waiting") upload.state = "cancelled";
  upload.abort?.abort();
  publish();
}

/** Queues uploads again. With replace, they overwrite existing objects. */
export function retry(chosen: Upload[], replace = false) {
  const again = new Set(chosen);
  uploads.set(uploads.value.filter((upload) => !again.has(upload)));
  for (const bucket of new Set(chosen.map((upload) => upload.bucket))) {
    enqueue(
      bucket,
      chosen.filter((upload) => upload.bucket === bucket).map((upload) => ({ ...upload, replace: upload.replace || replace })),
    );
  }
}

// A finished list does not follow the user to another page.
route.subscribe(() => uploads.value.some((upload) => isActive(upload) || needsDecision(upload)) || uploads.set([]));

addEventListener("beforeunload", (event) => uploads.value.some(isActive) && event.preventDefault());
