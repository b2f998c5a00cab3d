// A bucket's default encryption, CORS rules and notifications.
import { unlessMissing } from "./errors";
import { bucketPath, getXML, sendDocument } from "./s3";
import { call } from "./session";
import { element, leaf, textOf } from "./xml";

const textsOf = (parent: Element, selector: string) => [...parent.querySelectorAll(selector)].map((e) => e.textContent ?? "");
const leaves = (name: string, ...texts: string[]) =>
  texts
    .filter(Boolean)
    .map((text) => leaf(name, text))
    .join("");

const read = (bucket: string, part: string, signal?: AbortSignal) =>
  getXML(bucketPath(bucket), { [part]: "" }, signal).catch(unlessMissing);

/** Stores a document, or removes it if there is none. */
async function store(bucket: string, part: string, document?: string) {
  const [path, query] = [bucketPath(bucket), { [part]: "" }];
  await (document ? sendDocument("PUT", path, query, document) : call({ method: "DELETE", path, query }));
}

export interface Encryption {
  /** "" if new objects are not encrypted by default. */
  algorithm: string;
  keyID: string;
  bucketKey: boolean;
  refusesCustomerKeys: boolean;
}

export async function getEncryption(bucket: string, signal: AbortSignal): Promise<Encryption> {
  const document = await read(bucket, "encryption", signal);
  const field = (name: string) => (document ? textOf(document, name) : "");
  return {
    algorithm: field("SSEAlgorithm"),
    keyID: field("KMSMasterKeyID"),
    bucketKey: field("BucketKeyEnabled") === "true",
    refusesCustomerKeys: field("EncryptionType") === "SSE-C",
  };
}

export function putEncryption(bucket: string, { algorithm, keyID, bucketKey, refusesCustomerKeys }: Encryption) {
  const rule = [
    algorithm && element("ApplyServerSideEncryptionByDefault", leaf("SSEAlgorithm", algorithm), leaves("KMSMasterKeyID", keyID)),
    algorithm && bucketKey ? leaf("BucketKeyEnabled", true) : "",
    refusesCustomerKeys ? element("BlockedEncryptionTypes", leaf("EncryptionType", "SSE-C")) : "",
  ].join("");
  return store(bucket, "encryption", rule && element("ServerSideEncryptionConfiguration", element("Rule", rule)));
}

/** A configuration that is a list of rules. */
export interface RuleList<Rule> {
  get(bucket: string, signal?: AbortSignal): Promise<Rule[]>;
  put(bucket: string, rules: Rule[]): Promise<void>;
}

/** Adds, replaces or removes one rule. The others are read again, so that changes by other users are kept. */
export async function changeRule<Rule>(list: RuleList<Rule>, bucket: string, old?: Rule, changed?: Rule) {
  const rules = await list.get(bucket);
  const at = old ? rules.findIndex((rule) => JSON.stringify(rule) === JSON.stringify(old)) : rules.length;
  if (at < 0) throw new Error("Someone else has changed this rule. Close the dialog, and try again.");
  await list.put(bucket, rules.toSpliced(at, 1, ...(changed ? [changed] : [])));
}

export interface CorsRule {
  id: string;
  origins: string[];
  methods: string[];
  headers: string[];
  exposed: string[];
  maxAge: string;
}

export const cors: RuleList<CorsRule> = {
  get: async (bucket, signal) =>
    [...((await read(bucket, "cors", signal))?.querySelectorAll("CORSRule") ?? [])].map((rule) => ({
      id: textOf(rule, "ID"),
      origins: textsOf(rule, "AllowedOrigin"),
      methods: textsOf(rule, "AllowedMethod"),
      headers: textsOf(rule, "AllowedHeader"),
      exposed: textsOf(rule, "ExposeHeader"),
      maxAge: textOf(rule, "MaxAgeSeconds"),
    })),
  put(bucket, rules) {
    const written = rules.map((rule) =>
      element(
        "CORSRule",
        leaves("ID", rule.id),
        leaves("AllowedOrigin", ...rule.origins),
        leaves("AllowedMethod", ...rule.methods),
        leaves("AllowedHeader", ...rule.headers),
        leaves("ExposeHeader", ...rule.exposed),
        leaves("MaxAgeSeconds", rule.maxAge),
      ),
    );
    return store(bucket, "cors", rules.length > 0 ? element("CORSConfiguration", ...written) : undefined);
  },
};

export interface Notification {
  id: string;
  /** arn:ais:sqs::NAME:webhook */
  queue: string;
  events: string[];
  prefix: string;
  suffix: string;
}

export const notifications: RuleList<Notification> = {
  get: async (bucket, signal) =>
    [...((await read(bucket, "notification", signal))?.querySelectorAll("QueueConfiguration") ?? [])].map((rule) => {
      const filters = [...rule.querySelectorAll("FilterRule")].map((f) => [textOf(f, "Name").toLowerCase(), textOf(f, "Value")]);
      const { prefix = "", suffix = "" } = Object.fromEntries(filters);
      return { id: textOf(rule, "Id"), queue: textOf(rule, "Queue"), events: textsOf(rule, "Event"), prefix, suffix };
    }),
  put(bucket, rules) {
    const filter = (name: string, value: string) => value && element("FilterRule", leaf("Name", name), leaf("Value", value));
    const written = rules.map(({ id, queue, events, prefix, suffix }) => {
      const filters = filter("prefix", prefix) + filter("suffix", suffix);
      const parts = [leaves("Id", id), leaf("Queue", queue), leaves("Event", ...events)];
      return element("QueueConfiguration", ...parts, filters && element("Filter", element("S3Key", filters)));
    });
    return store(bucket, "notification", element("NotificationConfiguration", ...written));
  },
};
