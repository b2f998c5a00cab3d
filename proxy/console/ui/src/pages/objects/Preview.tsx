import { ExternalLink } from "lucide-preact";
import { useState } from "preact/hooks";
import { privateLink, readText, type ObjectRef } from "../../api/objects";
import { bytes } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { Loaded } from "../../ui/States";
import { openPDF } from "./links";
import { mediaOf, type Media } from "./media";

const textBytesMax = 64 * 1024;
const imageBytesMax = 50 * 1024 ** 2;

/** Shows an object without running it: markup as text, and SVG as an image. */
export function Preview({ object, headers }: { object: ObjectRef; headers: Headers }) {
  const size = Number(headers.get("content-length"));
  const media = mediaOf(object.key, headers.get("content-type") ?? "");
  if (size === 0) return <Unavailable reason="The object is empty." />;
  if (headers.has("content-encoding") && media.kind === "text")
    return <Unavailable reason="There is no preview of compressed text." />;
  if (media.kind === "other") return <Unavailable reason="There is no preview for this type." />;
  if (media.kind === "image" && size > imageBytesMax) return <Unavailable reason="The image is too large for a preview." />;
  if (media.kind === "pdf")
    return (
      <div class="preview">
        <Button icon={ExternalLink} onClick={() => openPDF(object)}>
          Open the PDF in a new tab
        </Button>
      </div>
    );
  return media.kind === "text" ? <Text object={object} size={size} /> : <Player object={object} media={media} />;
}

const Unavailable = ({ reason }: { reason: string }) => <div class="preview muted">{reason}</div>;

function Text({ object, size }: { object: ObjectRef; size: number }) {
  const query = useQuery(object.key, (signal) => readText(object, textBytesMax, signal));
  return (
    <Loaded query={query}>
      {(text) => (
        <>
          <pre tabIndex={0} aria-label="Preview">
            {text}
          </pre>
          {size > textBytesMax && <p class="muted small">These are the first {bytes(textBytesMax)}.</p>}
        </>
      )}
    </Loaded>
  );
}

function Player({ object, media }: { object: ObjectRef; media: Media }) {
  const [link] = useState(() => privateLink(object, media)); // a new link would restart the playback
  const query = useQuery(object.key, () => link);
  const [broken, setBroken] = useState(false);
  if (broken) return <Unavailable reason="The browser cannot show this object." />;
  const source = { src: query.data, onError: () => setBroken(true) };
  return (
    <div class="preview">
      {query.data && media.kind === "image" && <img alt="Preview" {...source} />}
      {query.data && media.kind === "video" && <video controls preload="metadata" {...source} />}
      {query.data && media.kind === "audio" && <audio controls preload="metadata" {...source} />}
    </div>
  );
}
