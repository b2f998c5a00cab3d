import { inParallel } from "../lib/pool";
import { isTemporary } from "./errors";
import { resultOf } from "./s3";
import { call } from "./session";
import type { Parameters } from "./sigv4";
import { element, leaf, textOf } from "./xml";

const partsMax = 10_000;
const partsAtOnce = 2;
const attemptsMax = 8;

export const partSize = (size: number, preferred: number) => Math.max(preferred, Math.ceil(size / partsMax));

/** Repeats a request for about 40 seconds while it fails temporarily, which outlasts a failover. */
export async function retrying<T>(signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
  for (let n = 1; ; n++) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      if (!isTemporary(error) || n === attemptsMax) throw error;
      await new Promise((resolve) => setTimeout(resolve, Math.min(500 * 2 ** n, 8000)));
    }
  }
}

/** Runs a multipart upload, and aborts it if it fails or is cancelled. sendPart returns the part's ETag. The conditions apply to the completion. */
export async function multipart(
  path: string,
  headers: Record<string, string>,
  size: number,
  step: number,
  signal: AbortSignal,
  sendPart: (query: Parameters, start: number, end: number) => Promise<string>,
  conditions: Record<string, string> = {},
) {
  // Creation and completion are not interrupted: without their replies, the outcome would be unknown.
  const created = await retrying(signal, () => call({ method: "POST", path, query: { uploads: "" }, headers }));
  const uploadId = textOf(resultOf(created), "UploadId");
  try {
    const parts = Array.from({ length: Math.ceil(size / step) }, () => "");
    await inParallel(parts, partsAtOnce, async (_, i) => {
      const etag = await retrying(signal, () =>
        sendPart({ uploadId, partNumber: i + 1 }, i * step, Math.min(size, (i + 1) * step)),
      );
      parts[i] = element("Part", leaf("PartNumber", i + 1), leaf("ETag", etag));
    });
    const body = element("CompleteMultipartUpload", ...parts);
    resultOf(await retrying(signal, () => call({ method: "POST", path, query: { uploadId }, headers: conditions, body })));
  } catch (error) {
    await call({ method: "DELETE", path, query: { uploadId } }).catch(() => {}); // the first error is the one to report
    throw error;
  }
}
