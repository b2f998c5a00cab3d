// What all calls of the S3 API share.
import { md5 } from "@noble/hashes/legacy.js";
import { utf8ToBytes } from "@noble/hashes/utils.js";
import { errorOf } from "./errors";
import { segment } from "./rest";
import { call } from "./session";
import { encode, type Parameters } from "./sigv4";
import type { Reply, Request } from "./transport";
import { parseXML } from "./xml";

export const bucketPath = (bucket: string) => "/" + segment(bucket);

/** A key with a segment "." or ".." gets its slashes encoded, so that the browser does not resolve it to another key. */
export function objectPath(bucket: string, key: string): string {
  const parts = key.split("/");
  const plain = key !== "" && !parts.some((part) => part === "." || part === "..");
  return `${bucketPath(bucket)}/${plain ? parts.map(encode).join("/") : segment(key)}`;
}

export const base64 = (digest: Uint8Array) => btoa(String.fromCharCode(...digest));

/** Reads an XML reply. S3 may report the failure of a long operation in a reply with status 200. */
export function resultOf(reply: Reply): Element {
  const result = parseXML(reply.text);
  if (result.localName === "Error") throw errorOf(500, reply.text);
  return result;
}

export const getXML = async (path: string, query: Parameters, signal?: AbortSignal) =>
  resultOf(await call({ method: "GET", path, query, signal }));

export const sendDocument = (
  method: string,
  path: string,
  query: Parameters,
  body: string,
  rest: Pick<Request, "headers"> = {},
) =>
  call({
    method,
    path,
    query,
    body,
    headers: { ...rest.headers, "content-md5": base64(md5(utf8ToBytes(body))) },
  });
