import type { ComponentChildren } from "preact";

export type Tone = "good" | "info" | "warn" | "bad" | "plain";

export const Badge = ({ tone = "plain", children }: { tone?: Tone; children: ComponentChildren }) => (
  <span class={`badge ${tone}`}>{children}</span>
);

/** A bar for a share between 0 and 1. Without a share it shows activity of unknown length. */
export function Meter({ share, label, tone = "info" }: { share?: number; label: string; tone?: Tone }) {
  const percent = share === undefined ? undefined : Math.min(100, (share || 0) * 100);
  return (
    <div class={`meter ${tone}`} role="progressbar" aria-label={label} aria-valuenow={percent && Math.round(percent)}>
      <div style={{ width: percent === undefined ? undefined : `${percent}%` }} />
    </div>
  );
}

export const fullness = (share: number): Tone => (share >= 0.95 ? "bad" : share >= 0.85 ? "warn" : "info");
