import { X } from "lucide-preact";
import { route } from "../app/router";
import { sentence } from "../lib/format";
import { Store, useStore } from "../lib/store";
import { IconButton } from "./Button";
import { Notice } from "./Notice";
import type { Tone } from "./Status";

const toasts = new Store<{ text: string; tone: Tone; page: string }[]>([]);
const dismiss = (text: string) => toasts.set(toasts.value.filter((other) => other.text !== text));

/** Shows a message. A success disappears by itself, and the others when the user leaves the page. */
export function toast(text: string, tone: Tone = "good") {
  toasts.set([...toasts.value.filter((other) => other.text !== text).slice(-3), { text, tone, page: location.hash }]);
  if (tone === "good") setTimeout(() => dismiss(text), 4000);
}

route.subscribe(() => toasts.set(toasts.value.filter(({ tone, page }) => tone === "good" || page === location.hash)));

export const toastError = (error: Error) => toast(sentence(error.message), "bad");

export function toastWarnings(warnings: string[] = []) {
  if (warnings.length > 0) toast(warnings.map(sentence).join(" "), "warn");
}

export const Toasts = () => (
  <div class="toasts" aria-live="polite">
    {useStore(toasts).map(({ text, tone }) => (
      <Notice key={text} tone={tone} action={<IconButton icon={X} label="Dismiss" onClick={() => dismiss(text)} />}>
        {text}
      </Notice>
    ))}
  </div>
);
