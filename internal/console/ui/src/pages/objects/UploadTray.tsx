import { X } from "lucide-preact";
import { bytes, count, plural, sentence, sum } from "../../lib/format";
import { useStore } from "../../lib/store";
import { Button, IconButton } from "../../ui/Button";
import { Badge, Meter } from "../../ui/Status";
import { cancel, isActive, retryFailed, uploads, type Upload } from "./uploads";

const rowsMax = 20;
const order: Upload["state"][] = ["sending", "failed", "waiting", "cancelled", "done"];

export function UploadTray() {
  const all = useStore(uploads);
  if (all.length === 0) return null;
  const having = (state: Upload["state"]) => all.filter((upload) => upload.state === state);
  const active = all.some(isActive);
  const counted = all.filter((upload) => isActive(upload) || upload.state === "done");
  const [sent, total] = [sum(counted, (upload) => upload.sent), sum(counted, (upload) => upload.file.size)];
  const failed = having("failed").length;
  return (
    <section class="card tray" aria-label="Uploads">
      <div class="card-header">
        <div class="grow">
          <h2 aria-live={active ? "off" : "polite"}>
            {count(having("done").length)} of {plural(all.length, "file")} uploaded
          </h2>
          <p class="muted small">
            {bytes(sent)} of {bytes(total)}
            {failed > 0 && ` · ${count(failed)} failed`}
          </p>
        </div>
        {!active && failed > 0 && <Button onClick={retryFailed}>Retry</Button>}
        {active ? (
          <Button onClick={() => all.forEach(cancel)}>Cancel all</Button>
        ) : (
          <IconButton icon={X} label="Close" onClick={() => uploads.set([])} />
        )}
      </div>
      {active && <Meter label="All uploads" share={sent / total} />}
      <ul tabIndex={0}>
        {order
          .flatMap(having)
          .slice(0, rowsMax)
          .map((upload) => (
            <Row key={upload.id} upload={upload} />
          ))}
        {all.length > rowsMax && <li class="muted small">and {count(all.length - rowsMax)} more</li>}
      </ul>
    </section>
  );
}

const Row = ({ upload }: { upload: Upload }) => (
  <li>
    <div class="row">
      <span class="grow truncate" title={upload.key}>
        {upload.key}
      </span>
      {upload.state === "sending" ? (
        <span class="muted small">{Math.floor((100 * upload.sent) / (upload.file.size || 1))}%</span>
      ) : (
        <Badge tone={upload.state === "done" ? "good" : upload.state === "failed" ? "bad" : "plain"}>{upload.state}</Badge>
      )}
      {isActive(upload) && <IconButton icon={X} label={`Cancel ${upload.key}`} onClick={() => cancel(upload)} />}
    </div>
    {upload.state === "failed" && <p class="small bad toned">{sentence(upload.error ?? "")}</p>}
  </li>
);
