// A bucket's lifecycle rules. What the console does not edit, such as tag filters, is written back unchanged.
import { unlessMissing } from "./errors";
import { bucketPath, resultOf, sendDocument } from "./s3";
import { call } from "./session";
import type { Reply } from "./transport";
import { element, leaf, textOf } from "./xml";

/** The periods are in days, and empty if the rule has no such action. */
export interface RuleFields {
  id: string;
  prefix: string;
  enabled: boolean;
  expire: string;
  noncurrent: string;
  abort: string;
}

export interface Rule extends RuleFields {
  /** The rule as it is stored. */
  source: Element;
  /** The other conditions and actions, in words. */
  extras: string[];
}

const periods = [
  ["expire", "Expiration", "Days"],
  ["noncurrent", "NoncurrentVersionExpiration", "NoncurrentDays"],
  ["abort", "AbortIncompleteMultipartUpload", "DaysAfterInitiation"],
] as const;

const extras: Record<string, (e: Element) => string> = {
  Tag: (e) => `Only with tag ${textOf(e, "Key")}=${textOf(e, "Value")}`,
  ObjectSizeGreaterThan: (e) => `Only above ${e.textContent} bytes`,
  ObjectSizeLessThan: (e) => `Only below ${e.textContent} bytes`,
  "Expiration > Date": (e) => `Expire on ${e.textContent?.slice(0, 10)}`,
  ExpiredObjectDeleteMarker: (e) => (e.textContent === "true" ? "Remove expired delete markers" : ""),
  NewerNoncurrentVersions: (e) => `Keep ${e.textContent} newer versions`,
  "Transition, NoncurrentVersionTransition": (e) => `Move to ${textOf(e, "StorageClass")}`,
};

const query = { lifecycle: "" };
const minimumSize = "x-amz-transition-default-minimum-object-size";

const read = (bucket: string, signal?: AbortSignal) =>
  call({ method: "GET", path: bucketPath(bucket), query, signal }).catch(unlessMissing);

export const getRules = async (bucket: string, signal?: AbortSignal) => rulesOf(await read(bucket, signal));

function rulesOf(reply?: Reply): Rule[] {
  return [...(reply ? resultOf(reply).querySelectorAll("Rule") : [])].map((source) => {
    const [expire = "", noncurrent = "", abort = ""] = periods.map(([, action, days]) => textOf(source, `${action} > ${days}`));
    return {
      id: textOf(source, "ID"),
      prefix: textOf(source, "Prefix"),
      enabled: textOf(source, "Status") === "Enabled",
      expire,
      noncurrent,
      abort,
      source,
      extras: Object.entries(extras)
        .flatMap(([selector, say]) => [...source.querySelectorAll(selector)].map(say))
        .filter(Boolean),
    };
  });
}

const write = (e: Element): string =>
  e.children.length > 0 ? element(e.localName, ...[...e.children].map(write)) : leaf(e.localName, e.textContent ?? "");

const childrenExcept = (parent: Element | null | undefined, ...names: string[]) =>
  [...(parent?.children ?? [])].filter((child) => !names.includes(child.localName)).map(write);

function writeRule(fields: RuleFields, old?: Element): string {
  const conditions = childrenExcept(old?.querySelector("And") ?? old?.querySelector("Filter"), "Prefix");
  if (fields.prefix || conditions.length === 0) conditions.unshift(leaf("Prefix", fields.prefix));
  const actions = periods.map(([field, action, days]) => {
    const children = childrenExcept(old?.querySelector(action), days);
    if (fields[field]) children.unshift(leaf(days, fields[field]));
    return children.length > 0 ? element(action, ...children) : "";
  });
  return element(
    "Rule",
    leaf("ID", fields.id),
    element("Filter", conditions.length > 1 ? element("And", ...conditions) : conditions.join("")),
    leaf("Status", fields.enabled ? "Enabled" : "Disabled"),
    ...actions,
    ...childrenExcept(old, "ID", "Prefix", "Filter", "Status", ...periods.map(([, action]) => action)),
  );
}

/** Adds a rule (no id), replaces one, or removes one (no fields). It rereads the rules, to keep others' recent changes. */
export async function changeRule(bucket: string, id: string | undefined, fields?: RuleFields) {
  const reply = await read(bucket);
  const stored = rulesOf(reply);
  const rules = stored.flatMap((rule) =>
    rule.id !== id ? [write(rule.source)] : fields ? [writeRule(fields, rule.source)] : [],
  );
  if (fields && !stored.some((rule) => rule.id === id)) rules.push(writeRule(fields));
  const path = bucketPath(bucket);
  const headers = Object.fromEntries([...(reply?.headers ?? [])].filter(([name]) => name === minimumSize));
  if (rules.length === 0) await call({ method: "DELETE", path, query });
  else await sendDocument("PUT", path, query, element("LifecycleConfiguration", ...rules), { headers });
}
