/* eslint-disable no-restricted-globals -- The theme is no secret, and any value but "dark" or "light" is ignored. */
import { Store } from "../lib/store";

const key = "ais-console-theme";
const system = matchMedia("(prefers-color-scheme: dark)");

function prefersDark(): boolean {
  try {
    const saved = localStorage.getItem(key);
    if (saved === "dark" || saved === "light") return saved === "dark";
  } catch {
    // Storage is blocked.
  }
  return system.matches;
}

export const dark = new Store(false);

function apply(value: boolean) {
  document.documentElement.dataset.theme = value ? "dark" : "light";
  dark.set(value);
}

export function toggleTheme() {
  apply(!dark.value);
  try {
    if (dark.value === system.matches) localStorage.removeItem(key);
    else localStorage.setItem(key, dark.value ? "dark" : "light");
  } catch {
    // The choice lasts until the tab is closed.
  }
}

apply(prefersDark());
system.addEventListener("change", () => apply(prefersDark()));
