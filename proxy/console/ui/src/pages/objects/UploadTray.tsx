import { X } from "lucide-preact";
import { baseName } from "../../api/objects";
import { bytes, count, plural, sentence, sum } from "../../lib/format";
import { useStore } from "../../lib/store";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { Badge, Meter } from "../../ui/Status";
import { cancel, isActive, retry, uploads, type Upload } from "./uploads";

const rowsMax = 20;
const order: Upload["state"][] = ["sending", "failed", "exists", "waiting", "cancelled", "done"];

export function UploadTray() {
  const all = useStore(uploads);
  if (all.length === 0) return null;
  const having = (state: Upload["state"]) => all.filter((upload) => upload.state === state);
  const active = all.some(isActive);
  const counted = all.filter((upload) => isActive(upload) || upload.state === "done");
  const [sent, total] = [sum(counted, (upload) => upload.sent), sum(counted, (upload) => upload.file.size)];
  const failed = having("failed").length;
  const existing = having("exists");
  const figures = [
    counted.length > 0 && `${bytes(sent)} of ${bytes(total)}`,
    failed > 0 && `${count(failed)} failed`,
    existing.length > 0 && `${plural(existing.length, "name")} taken`,
  ];
  return (
    <section class="card tray" aria-label="Uploads">
      <div class="card-header">
        <div class="grow">
          <h2 aria-live={active ? "off" : "polite"}>
            {count(having("done").length)} of {plural(all.length, "file")} uploaded
          </h2>
          <p class="muted small">{figures.filter(Boolean).join(" · ")}</p>
        </div>
        {!active && failed > 0 && <Button onClick={() => retry(having("failed"))}>Retry</Button>}
        {!active && existing.length > 0 && <Button onClick={() => openDialog(<Replace held={existing} />)}>Replace</Button>}
        {active ? (
          <Button onClick={() => all.forEach(cancel)}>Cancel all</Button>
        ) : (
          <IconButton icon={X} label="Close" onClick={() => uploads.set([])} />
        )}
      </div>
      {active && <Meter label="All uploads" share={sent / total} />}
      {having("done").length < all.length && (
        <ul tabIndex={0}>
          {order
            .flatMap(having)
            .slice(0, rowsMax)
            .map((upload) => (
              <Row key={upload.id} upload={upload} />
            ))}
          {all.length > rowsMax && <li class="muted small">and {count(all.length - rowsMax)} more</li>}
        </ul>
      )}
    </section>
  );
}

function Replace({ held }: { held: Upload[] }) {
  const { bucket, key } = held[0]!;
  return (
    <FormDialog
      title={`Replace ${plural(held.length, "object")}`}
      submit="Replace"
      confirm={held.length === 1 ? baseName(key) : bucket}
      onSubmit={async () => retry(held, true)}
    >
      <p>
        Without versioning, the stored content is lost, and this cannot be undone. The new objects have a private ACL and no tags.
      </p>
      <ul>
        {held.slice(0, rowsMax).map((upload) => (
          <li key={upload.id} class="name">
            {upload.bucket}/{upload.key}
          </li>
        ))}
        {held.length > rowsMax && <li class="muted">and {count(held.length - rowsMax)} more</li>}
      </ul>
    </FormDialog>
  );
}

const Row = ({ upload }: { upload: Upload }) => (
  <li>
    <div class="row">
      <span class="grow truncate" title={upload.key}>
        {upload.key}
      </span>
      <span class="muted small">{bytes(upload.file.size)}</span>
      {upload.state === "sending" ? (
        <span class="muted small">{Math.floor((100 * upload.sent) / (upload.file.size || 1))}%</span>
      ) : (
        <Badge
          tone={
            upload.state === "done" ? "good" : upload.state === "failed" ? "bad" : upload.state === "exists" ? "warn" : "plain"
          }
        >
          {upload.state}
        </Badge>
      )}
      {isActive(upload) && <IconButton icon={X} label={`Cancel ${upload.key}`} onClick={() => cancel(upload)} />}
    </div>
    {upload.state === "failed" && <p class="small bad toned">{sentence(upload.error ?? "")}</p>}
  </li>
);
