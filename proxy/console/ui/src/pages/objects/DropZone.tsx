import { CloudUpload } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { toastError } from "../../ui/Toasts";
import type { Place } from "./Folder";
import { enqueue, type Source } from "./uploads";

/** Uploads the files and folders that are dropped anywhere on the page. */
export function DropZone({ bucket, prefix }: Place) {
  const [over, setOver] = useState(false);
  useEffect(() => {
    const abort = new AbortController();
    const on = (type: "dragover" | "dragleave" | "drop", handle: (event: DragEvent, data: DataTransfer) => void) =>
      addEventListener(type, (event) => event.dataTransfer?.types.includes("Files") && handle(event, event.dataTransfer), {
        signal: abort.signal,
      });
    on("dragover", (event) => {
      event.preventDefault();
      setOver(true);
    });
    on("dragleave", (event) => event.relatedTarget || setOver(false));
    on("drop", (event, data) => {
      event.preventDefault();
      setOver(false);
      collect(data, prefix).then((sources) => enqueue(bucket, sources), toastError);
    });
    return () => abort.abort();
  }, [bucket, prefix]);
  if (!over) return null;
  return (
    <div class="drop">
      <CloudUpload size={40} />
      <p class="strong name">
        Drop to upload to {bucket}/{prefix}
      </p>
    </div>
  );
}

async function collect(data: DataTransfer, prefix: string): Promise<Source[]> {
  const sources: Source[] = [];
  // The items can be read only during the event, before the first await.
  for (const item of [...data.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile())) {
    if (item instanceof File) sources.push({ key: prefix + item.name, file: item });
    else if (item) await walk(item, prefix, sources);
  }
  return sources;
}

async function walk(entry: FileSystemEntry, prefix: string, sources: Source[]) {
  const key = prefix + entry.name;
  if (entry.isFile) {
    sources.push({
      key,
      file: await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)),
    });
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const before = sources.length;
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject)); // at most 100 at a time
    if (batch.length === 0) break;
    for (const child of batch) await walk(child, key + "/", sources);
  }
  if (sources.length === before) sources.push({ key: key + "/", file: new Blob() });
}
