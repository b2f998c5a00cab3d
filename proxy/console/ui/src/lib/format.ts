const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

const rounded = (n: number) => n.toLocaleString("en-US", { maximumFractionDigits: n < 10 ? 2 : n < 100 ? 1 : 0 });

export const count = (n: number) => Math.round(n).toLocaleString("en-US");

export const plural = (n: number, noun: string) => `${count(n)} ${noun}${n === 1 ? "" : "s"}`;

/** Capitalizes a message of the cluster, unless it begins with an identifier, and ends it with a full stop. */
export const sentence = (text: string) =>
  text.replace(/^[a-z](?=[a-z]*(:? |$))/, (c) => c.toUpperCase()) + (/[.?]$/.test(text) ? "" : ".");

export const sum = <T>(list: T[], value: (item: T) => number) => list.reduce((total, item) => total + value(item), 0);

export function bytes(n: number): string {
  const unit = n < 1024 ? 0 : Math.min(Math.floor(Math.log2(n) / 10), units.length - 1);
  return `${unit ? rounded(n / 1024 ** unit) : Math.round(n)} ${units[unit]}`;
}

/** Writes a size without rounding, in the unit that makes it shortest. */
export function exactBytes(n: number): string {
  const scales = [..."KMGTP"].flatMap((letter, i) => [
    { unit: `${letter}iB`, size: 1024 ** (i + 1) },
    { unit: `${letter}B`, size: 1000 ** (i + 1) },
  ]);
  const exact = scales.filter(({ size }) => n >= size && (n * 4) % size === 0).map(({ unit, size }) => `${n / size} ${unit}`);
  return exact.reduce((best, text) => (text.length <= best.length ? text : best), `${n} B`);
}

export const latency = (seconds: number) => (seconds < 1 ? `${rounded(seconds * 1000)} ms` : `${rounded(seconds)} s`);

export function duration(seconds: number): string {
  const s = Math.max(0, Math.round(seconds));
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  if (s < 86400) return `${Math.floor(s / 3600)} h ${Math.floor((s % 3600) / 60)} min`;
  return plural(Math.floor(s / 86400), "day");
}

const dates = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

export const dateTime = (time: string | number) => dates.format(new Date(time));

const instants = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** A date and time with seconds. */
export const instant = (time: string | number) => instants.format(new Date(time));

/** A time of day, with the date unless that is today. */
export const clock = (time: string | number) =>
  new Date(time).toDateString() === new Date().toDateString()
    ? new Date(time).toLocaleTimeString(undefined, { timeStyle: "short" })
    : dateTime(time);

/** Rewrites the cluster's advice to use a flag of the CLI. label returns that of the control which stands for the flag, if any. */
export const withoutFlags = (text: string, label: (flag: string) => string | undefined) =>
  text.replace(/\buse --([a-z-]+)/g, (_, flag) => {
    const control = label(flag);
    return control ? `choose “${control}”` : `use the ais command with --${flag}`;
  });

export type Size = { bytes: number; saved_bytes?: number };

/** A size, with what compression saves of it. */
export const sizeWithSaving = (size: Size) =>
  bytes(size.bytes) + (size.saved_bytes ? ` (${bytes(size.saved_bytes)} saved by compression)` : "");
