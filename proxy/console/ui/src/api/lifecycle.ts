// A bucket's lifecycle rules. What the console does not edit, such as tag filters, is written back unchanged.
import type { RuleList } from "./bucketconfig";
import { bucketPath, resultOf } from "./s3";
import { readDocument } from "./stored";
import type { Reply } from "./transport";
import { element, leaf, parseXML, textOf } from "./xml";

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
  source: string;
  /** The other conditions and actions, in words. */
  extras: string[];
  /** A setting of all rules, which travels in a header. */
  minimumSize?: string;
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

const minimumSize = "x-amz-transition-default-minimum-object-size";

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
      source: write(source),
      minimumSize: reply?.headers.get(minimumSize) ?? undefined,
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
    // Days replace a date, and include the removal of expired markers.
    const replaced = fields[field] ? [days, "Date", "ExpiredObjectDeleteMarker"] : [days];
    const children = childrenExcept(old?.querySelector(action), ...replaced);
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

/** Returns a rule with the fields of the form, and all else of the old one. */
export const editedRule = (fields: RuleFields, old?: Rule): Rule => ({
  ...fields,
  source: writeRule(fields, old && parseXML(old.source)),
  extras: [],
});

export const lifecycle: RuleList<Rule> = {
  get: (bucket, signal) => readDocument(bucketPath(bucket), { lifecycle: "" }, rulesOf, signal),
  put(stored, rules) {
    if (rules.length === 0) return stored.write("DELETE");
    const size = stored.value[0]?.minimumSize;
    const document = element("LifecycleConfiguration", ...rules.map((rule) => rule.source));
    return stored.write("PUT", document, size ? { [minimumSize]: size } : {});
  },
};
