// Routes are in the URL's fragment, as #/page/name?parameters, so the server has only one page to serve.
import { Store, useStore } from "../lib/store";

export interface Route {
  page: string;
  /** The bucket, job or tab that the page shows. */
  name: string;
  query: URLSearchParams;
}

function decode(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name; // typed by hand
  }
}

function read(): Route {
  const [, page = "", name = "", search = ""] = /^#\/([^/?]*)\/?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { page, name: decode(name), query: new URLSearchParams(search) };
}

export const route = new Store(read());
addEventListener("hashchange", () => route.set(read()));

export function href(page: string, name = "", query: Record<string, string | undefined> = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter((entry): entry is [string, string] => !!entry[1])).toString();
  return `#/${page}${name && "/" + encodeURIComponent(name)}${search && "?" + search}`;
}

export const navigate = (to: string) => void (location.hash = to);

/** Changes parameters of the current route. state is kept with the entry in the browser's history. */
export function setParameters(changes: Record<string, string | undefined>, options: { replace?: boolean; state?: unknown } = {}) {
  const { page, name, query } = route.value;
  const to = href(page, name, { ...Object.fromEntries(query), ...changes });
  if (to === location.hash) return;
  history[options.replace ? "replaceState" : "pushState"](options.state ?? null, "", to);
  route.set(read());
}

/** A parameter of the route as state. Each change is a step for Back. */
export function useParameter(name: string): [string, (value: string) => void] {
  return [useStore(route).query.get(name) ?? "", (value) => setParameters({ [name]: value })];
}

/** The text of the page's search box. One search is one step for Back, however many keys it took. */
export function useSearch(alsoClear: Record<string, undefined> = {}): [string, (value: string) => void] {
  const [text] = useParameter("search");
  return [text, (search) => setParameters({ ...alsoClear, search }, { replace: history.state === "typing", state: "typing" })];
}
