// The upload queue. It keeps running while the user visits other pages.
import { uploadFile } from "../../api/upload";
import { refresh } from "../../lib/query";
import { Store } from "../../lib/store";

export interface Source {
  key: string;
  file: Blob;
}

export interface Upload extends Source {
  id: number;
  bucket: string;
  state: "waiting" | "sending" | "done" | "failed" | "cancelled";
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

/** Uploads are changed in place. This publishes the changes a few times a second. */
function publish() {
  redraw ??= setTimeout(() => {
    redraw = undefined;
    uploads.set([...uploads.value]);
  }, redrawMs);
}

export function enqueue(bucket: string, sources: Source[]) {
  const added = sources.map(({ key, file }): Upload => ({ id: ++lastID, bucket, key, file, state: "waiting", sent: 0 }));
  const idle = !uploads.value.some(isActive);
  uploads.set(uploads.value.filter((upload) => !idle || upload.state === "failed").concat(added));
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
    await uploadFile(upload.bucket, upload.key, upload.file, signal, (sent) => {
      upload.sent = sent;
      publish();
    });
    upload.state = "done";
    upload.sent = upload.file.size;
  } catch (error) {
    upload.state = signal.aborted ? "cancelled" : "failed";
    upload.error = (error as Error).message;
  }
  publish();
}

export function cancel(upload: Upload) {
  if (upload.state === "waiting") upload.state = "cancelled";
  upload.abort?.abort();
  publish();
}

export function retryFailed() {
  const failed = uploads.value.filter((upload) => upload.state === "failed");
  uploads.set(uploads.value.filter((upload) => upload.state !== "failed"));
  for (const bucket of new Set(failed.map((upload) => upload.bucket))) {
    enqueue(
      bucket,
      failed.filter((upload) => upload.bucket === bucket),
    );
  }
}

addEventListener("beforeunload", (event) => uploads.value.some(isActive) && event.preventDefault());
