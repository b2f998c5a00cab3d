// A bucket's default encryption, CORS rules and notifications.
import { bucketPath, resultOf } from "./s3";
import { readDocument, type Stored } from "./stored";
import { element, leaf, textOf } from "./xml";

const textsOf = (parent: Element, selector: string) => [...parent.querySelectorAll(selector)].map((e) => e.textContent ?? "");
const leaves = (name: string, ...texts: string[]) =>
  texts
    .filter(Boolean)
    .map((text) => leaf(name, text))
    .join("");

const read = <T>(bucket: string, part: string, parse: (document?: Element) => T, signal?: AbortSignal) =>
  readDocument(bucketPath(bucket), { [part]: "" }, (reply) => parse(reply && resultOf(reply)), signal);

/** Stores a document, or removes it if there is none. */
const store = (stored: Stored<unknown>, document?: string) => stored.write(document ? "PUT" : "DELETE", document);

export interface Encryption {
  /** "" if new objects are not encrypted by default. */
  algorithm: string;
  keyID: string;
  bucketKey: boolean;
  refusesCustomerKeys: boolean;
}

export const getEncryption = (bucket: string, signal: AbortSignal) => read(bucket, "encryption", encryptionOf, signal);

function encryptionOf(document?: Element): Encryption {
  const field = (name: string) => (document ? textOf(document, name) : "");
  return {
    algorithm: field("SSEAlgorithm"),
    keyID: field("KMSMasterKeyID"),
    bucketKey: field("BucketKeyEnabled") === "true",
    refusesCustomerKeys: field("EncryptionType") === "SSE-C",
  };
}

export function putEncryption(stored: Stored<Encryption>, { algorithm, keyID, bucketKey, refusesCustomerKeys }: Encryption) {
  const rule = [
    algorithm && element("ApplyServerSideEncryptionByDefault", leaf("SSEAlgorithm", algorithm), leaves("KMSMasterKeyID", keyID)),
    algorithm && bucketKey ? leaf("BucketKeyEnabled", true) : "",
    refusesCustomerKeys ? element("BlockedEncryptionTypes", leaf("EncryptionType", "SSE-C")) : "",
  ].join("");
  return store(stored, rule && element("ServerSideEncryptionConfiguration", element("Rule", rule)));
}

/** A configuration that is a list of rules. */
export interface RuleList<Rule> {
  get(bucket: string, signal?: AbortSignal): Promise<Stored<Rule[]>>;
  put(stored: Stored<Rule[]>, rules: Rule[]): Promise<{ warnings: string[] }>;
}

/** Reads the rules to edit one that the page shows, or to add one. Saving without a rule removes it. */
export async function openRule<Rule>(list: RuleList<Rule>, bucket: string, shown: Rule | undefined, signal: AbortSignal) {
  const stored = await list.get(bucket, signal);
  const rules = stored.value;
  const at = shown ? rules.findIndex((rule) => JSON.stringify(rule) === JSON.stringify(shown)) : rules.length;
  if (at < 0) throw new Error("Someone else has changed or removed this rule. The page now shows the current rules.");
  return { rule: rules[at], save: (changed?: Rule) => list.put(stored, rules.toSpliced(at, 1, ...(changed ? [changed] : []))) };
}

export interface CorsRule {
  id: string;
  origins: string[];
  methods: string[];
  headers: string[];
  exposed: string[];
  maxAge: string;
}

const corsRulesOf = (document?: Element) =>
  [...(document?.querySelectorAll("CORSRule") ?? [])].map((rule) => ({
    id: textOf(rule, "ID"),
    origins: textsOf(rule, "AllowedOrigin"),
    methods: textsOf(rule, "AllowedMethod"),
    headers: textsOf(rule, "AllowedHeader"),
    exposed: textsOf(rule, "ExposeHeader"),
    maxAge: textOf(rule, "MaxAgeSeconds"),
  }));

export const cors: RuleList<CorsRule> = {
  get: (bucket, signal) => read(bucket, "cors", corsRulesOf, signal),
  put(stored, rules) {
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
    return store(stored, rules.length > 0 ? element("CORSConfiguration", ...written) : undefined);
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

const notificationsOf = (document?: Element): Notification[] =>
  [...(document?.querySelectorAll("QueueConfiguration") ?? [])].map((rule) => {
    const filters = [...rule.querySelectorAll("FilterRule")].map((f) => [textOf(f, "Name").toLowerCase(), textOf(f, "Value")]);
    const { prefix = "", suffix = "" } = Object.fromEntries(filters);
    return { id: textOf(rule, "Id"), queue: textOf(rule, "Queue"), events: textsOf(rule, "Event"), prefix, suffix };
  });

export const notifications: RuleList<Notification> = {
  get: (bucket, signal) => read(bucket, "notification", notificationsOf, signal),
  put(stored, rules) {
    const filter = (name: string, value: string) => value && element("FilterRule", leaf("Name", name), leaf("Value", value));
    const written = rules.map(({ id, queue, events, prefix, suffix }) => {
      const filters = filter("prefix", prefix) + filter("suffix", suffix);
      const parts = [leaves("Id", id), leaf("Queue", queue), leaves("Event", ...events)];
      return element("QueueConfiguration", ...parts, filters && element("Filter", element("S3Key", filters)));
    });
    return store(stored, element("NotificationConfiguration", ...written));
  },
};
