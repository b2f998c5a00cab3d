import { useEffect, useRef, useState } from "preact/hooks";
import { isTemporary } from "../api/errors";
import { Store, useStore } from "./store";

export interface Query<T> {
  data?: T;
  /** The failure of the last attempt. After a temporary one, data keeps the previous answer. */
  error?: Error;
}

const revision = new Store(0);
const retryMs = 3000;

/** Reloads every query on the page. Call it after a change. */
export const refresh = () => revision.set(revision.value + 1);

/**
 * Loads data, and again when the key changes, after refresh, and after a temporary failure.
 * With everyMs it also polls while the tab is visible.
 */
export function useQuery<T>(key: string, load: (signal: AbortSignal) => Promise<T>, everyMs?: number): Query<T> {
  const [state, setState] = useState<Query<T> & { key: string }>({ key });
  const latest = useRef(load);
  latest.current = load;
  const current = useStore(revision);

  useEffect(() => {
    const abort = new AbortController();
    const { signal } = abort;
    let timer: number | undefined;
    const poll = () => (document.hidden ? document.addEventListener("visibilitychange", poll, { once: true, signal }) : run());
    async function run() {
      let delay = everyMs;
      try {
        const data = await latest.current(signal);
        if (!signal.aborted) setState({ key, data });
      } catch (caught) {
        const error = caught as Error;
        const temporary = isTemporary(error);
        if (temporary) delay = retryMs;
        if (!signal.aborted) setState((old) => ({ key, error, data: temporary && old.key === key ? old.data : undefined }));
      }
      if (delay && !signal.aborted) timer = setTimeout(poll, delay);
    }
    void run();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [key, everyMs, current]);

  return state.key === key ? state : {};
}
