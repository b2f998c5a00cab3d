import { CircleAlert, CircleCheck, Info, TriangleAlert } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Tone } from "./Status";

const icons = { good: CircleCheck, info: Info, plain: Info, warn: TriangleAlert, bad: CircleAlert };

export function Notice({
  tone,
  title,
  action,
  children,
}: {
  tone: Tone;
  title?: string;
  action?: ComponentChildren;
  children?: ComponentChildren;
}) {
  const Icon = icons[tone];
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : undefined}>
      <Icon size={18} />
      <div class="grow">
        {title && <p class="strong">{title}</p>}
        {children}
      </div>
      {action}
    </div>
  );
}
