import { bytes, instant } from "../lib/format";
import { parseXML, textOf } from "./xml";

/** A refusal by the cluster. Status 0 means that no reply arrived. */
export class ApiError extends Error {
  /** The reply names the current state of what the request was about. */
  hasETag = false;

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    /** The region that the cluster expects in signatures, if that was the complaint. */
    readonly region = "",
  ) {
    super(message);
  }
}

export const unreachable = (ofChange = false) =>
  new ApiError(0, "Unreachable", `The node does not answer.${ofChange ? " The change may have been made nevertheless." : ""}`);

export const hasStatus = (error: unknown, ...statuses: number[]) => error instanceof ApiError && statuses.includes(error.status);

export const isTemporary = (error: unknown) => hasStatus(error, 0, 502, 503, 504);

/** The cluster gives times in UTC and quotas in bytes. The console shows both as it does everywhere else. */
const readable = (message: string) =>
  message
    .replace(/(?<= (?:at|now|to|until) )\d{4}-\d\d-\d\dT[\d:]{8}Z/g, (time) => (Date.parse(time) ? instant(time) : time))
    .replace(/ uses (\d+) of (\d+) bytes/, (_, used, limit) => ` uses ${bytes(Number(used))} of ${bytes(Number(limit))}`);

/** Reads an error reply of the REST API, of S3, or of a proxy in between. */
export function errorOf(status: number, body: string): ApiError {
  const fallback = status === 403 ? "Access denied." : `The request failed with status ${status}.`;
  try {
    if (body.startsWith("{")) {
      const { error } = JSON.parse(body);
      return new ApiError(status, error.kind, readable(error.message));
    }
    const xml = parseXML(body);
    const tag = textOf(xml, "TagKey");
    const message = (tag && `Tag “${tag}”: `) + (textOf(xml, "Message") || fallback);
    return new ApiError(status, textOf(xml, "Code"), readable(message), textOf(xml, "Region"));
  } catch {
    return new ApiError(status, "", fallback);
  }
}

/** Turns a 404 into undefined, for a configuration that is not set. */
export function unlessMissing(error: unknown): undefined {
  if (!hasStatus(error, 404)) throw error;
}
