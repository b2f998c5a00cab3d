/* eslint-disable no-restricted-globals -- Only a flag is stored, and its value is never shown. */
// A copy that the browser drives ends with its page. The user is asked before that, and told after it.
import { toast } from "../../ui/Toasts";

/** A phone may discard a page without asking. The tab's storage outlasts that. */
const key = "ais-interrupted";
let running = 0;

function withStorage(act: (storage: Storage) => void) {
  try {
    act(sessionStorage);
  } catch {
    // storage is blocked
  }
}

/** Runs a copy. If the page ends first, the next one says so. */
export async function noticingInterruption<T>(work: () => Promise<T>): Promise<T> {
  running++;
  withStorage((storage) => storage.setItem(key, "true"));
  try {
    return await work();
  } finally {
    if (--running === 0 && !leaving) withStorage((storage) => storage.removeItem(key));
  }
}

/** The requests of a page that is being left fail, which must not count as the end of the work. */
let leaving = false;
addEventListener("pagehide", () => (leaving = true));
addEventListener("pageshow", () => (leaving = false));
addEventListener("beforeunload", (event) => running > 0 && event.preventDefault());

withStorage((storage) => {
  if (storage.getItem(key))
    toast("A copy from a snapshot was interrupted. To finish it, copy the folder again and merge.", "bad");
  storage.removeItem(key);
});
