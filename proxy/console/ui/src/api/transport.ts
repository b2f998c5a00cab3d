// Signs and sends one HTTP request.
import { Store } from "../lib/store";
import { errorOf, unreachable } from "./errors";
import { hash, signedHeaders, unsignedPayload, urlOf, type Credentials, type Target } from "./sigv4";

export interface Request extends Target {
  body?: string | Blob;
  signal?: AbortSignal;
  /** Receives the number of bytes of a Blob that have been sent. */
  onProgress?: (sent: number) => void;
}

export interface Reply {
  status: number;
  headers: Headers;
  text: string;
}

/** False while the node that served the page does not answer. */
export const connected = new Store(true);

const readTimeoutMs = 30_000;

/** How many milliseconds the cluster's clock is ahead of the browser's. */
export const clockOffset = new Store(0);

/** The cluster's time. Signatures must use it, and the browser's clock may be wrong. */
export const now = () => Date.now() + clockOffset.value;

export async function send(request: Request, credentials?: Credentials): Promise<Reply> {
  const { body, signal } = request;
  const headers = new Headers(
    credentials && signedHeaders(request, body instanceof Blob ? unsignedPayload : hash(body ?? ""), credentials, now()),
  );
  let reply: Reply;
  try {
    reply = await (body instanceof Blob ? upload(request, headers, body) : exchange(request, headers));
  } catch {
    signal?.throwIfAborted();
    if (!(body instanceof Blob)) connected.set(false); // an upload also fails if its file has changed
    throw unreachable(!["GET", "HEAD"].includes(request.method) && request.path !== "/");
  }
  connected.set(true);
  const offset = Date.parse(reply.headers.get("date") ?? "") - Date.now();
  if (!Number.isNaN(offset)) clockOffset.set(Math.abs(offset) > 5000 ? offset : 0);
  if (reply.status >= 300) throw Object.assign(errorOf(reply.status, reply.text), { hasETag: !!reply.headers.get("etag") });
  return reply;
}

async function exchange(request: Request, headers: Headers): Promise<Reply> {
  const { method, body } = request;
  const signals = request.signal ? [request.signal] : [];
  if (method === "GET" || method === "HEAD") signals.push(AbortSignal.timeout(readTimeoutMs));
  // Stored pages can read this origin's HTTP cache, so no reply may enter it.
  const response = await fetch(urlOf(request), {
    method,
    headers,
    body,
    cache: "no-store",
    redirect: "error",
    signal: AbortSignal.any(signals),
  });
  return { status: response.status, headers: response.headers, text: await response.text() };
}

/** Uses XMLHttpRequest, because fetch does not report the progress of a request body. */
function upload(request: Request, headers: Headers, body: Blob): Promise<Reply> {
  return new Promise((resolve, reject) => {
    request.signal?.throwIfAborted();
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    xhr.open(request.method, urlOf(request));
    headers.forEach((value, name) => xhr.setRequestHeader(name, value));
    xhr.upload.onprogress = (event) => request.onProgress?.(event.loaded);
    xhr.onloadend = () => {
      request.signal?.removeEventListener("abort", abort);
      if (xhr.status === 0) return reject(unreachable());
      resolve({
        status: xhr.status,
        headers: new Headers({ etag: xhr.getResponseHeader("etag") ?? "" }),
        text: xhr.responseText,
      });
    };
    request.signal?.addEventListener("abort", abort);
    xhr.send(body);
  });
}
