// AWS Signature Version 4. The hashes come from a library, because browsers offer WebCrypto only over HTTPS.
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

export interface Credentials {
  accessKey: string;
  secretKey: string;
  token?: string;
  region: string;
}

export type Parameters = Record<string, string | number | boolean | undefined>;

export interface Target {
  method: string;
  /** Percent-encoded. */
  path: string;
  query?: Parameters;
  /** With lower-case names. */
  headers?: Record<string, string>;
}

const algorithm = "AWS4-HMAC-SHA256";
export const unsignedPayload = "UNSIGNED-PAYLOAD";

export const encode = (text: string) =>
  encodeURIComponent(text).replace(/[!'()*]/g, (c) => "%" + c.charCodeAt(0).toString(16).toUpperCase());

export const hash = (text: string) => bytesToHex(sha256(utf8ToBytes(text)));

function queryString(query: Parameters = {}): string {
  const names = Object.keys(query).filter((name) => query[name] !== undefined);
  return names
    .sort()
    .map((name) => `${encode(name)}=${encode(String(query[name]))}`)
    .join("&");
}

export function urlOf({ path, query }: Target): string {
  const search = queryString(query);
  return search ? `${path}?${search}` : path;
}

const stampOf = (time: number) => new Date(time).toISOString().replace(/[-:]|\.\d+/g, "");
const scopeOf = (stamp: string, region: string) => [stamp.slice(0, 8), region, "s3", "aws4_request"];

function sign(target: Target, payload: string, credentials: Credentials, stamp: string) {
  const headers: Record<string, string> = { ...target.headers, host: location.host };
  const names = Object.keys(headers).sort();
  const lines = names.map((name) => `${name}:${headers[name]!.trim().replace(/ +/g, " ")}\n`).join("");
  const request = [
    target.method,
    target.path.replaceAll("%2F", "/"),
    queryString(target.query),
    lines,
    names.join(";"),
    payload,
  ].join("\n");
  const scope = scopeOf(stamp, credentials.region);
  let mac: Uint8Array = utf8ToBytes("AWS4" + credentials.secretKey);
  for (const text of [...scope, [algorithm, stamp, scope.join("/"), hash(request)].join("\n")]) {
    mac = hmac(sha256, mac, utf8ToBytes(text));
  }
  return { names: names.join(";"), signature: bytesToHex(mac) };
}

/** Returns the target's headers together with those that authenticate it. */
export function signedHeaders(target: Target, payload: string, credentials: Credentials, time: number): Record<string, string> {
  const stamp = stampOf(time);
  const headers: Record<string, string> = { ...target.headers, "x-amz-date": stamp, "x-amz-content-sha256": payload };
  if (credentials.token) headers["x-amz-security-token"] = credentials.token;
  const { names, signature } = sign({ ...target, headers }, payload, credentials, stamp);
  const credential = [credentials.accessKey, ...scopeOf(stamp, credentials.region)].join("/");
  return { ...headers, authorization: `${algorithm} Credential=${credential}, SignedHeaders=${names}, Signature=${signature}` };
}

/** Returns a URL that allows one GET request for some seconds. */
export function presignedURL(
  path: string,
  parameters: Parameters,
  seconds: number,
  credentials: Credentials,
  time: number,
): string {
  const stamp = stampOf(time);
  const query = {
    ...parameters,
    "X-Amz-Algorithm": algorithm,
    "X-Amz-Credential": [credentials.accessKey, ...scopeOf(stamp, credentials.region)].join("/"),
    "X-Amz-Date": stamp,
    "X-Amz-Expires": seconds,
    "X-Amz-Security-Token": credentials.token,
    "X-Amz-SignedHeaders": "host",
  };
  const target = { method: "GET", path, query };
  return `${location.origin}${urlOf(target)}&X-Amz-Signature=${sign(target, unsignedPayload, credentials, stamp).signature}`;
}
