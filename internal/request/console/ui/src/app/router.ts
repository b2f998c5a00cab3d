// Routes are in the URL's fragment, as #/page/name?parameters, so the server has only one page to serve.
import { Store } from "../lib/store";

export interface Route {
  page: string;
  /** The bucket, job or tab that the page shows. */
  name: string;
  query: URLSearchParams;
}

function read(): Route {
  const [, page = "", name = "", search = ""] = /^#\/([^/?]*)\/?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { page, name, query: new URLSearchParams(search) };
}

export const route = new Store(read());
addEventListener("hashchange", () => route.set(read()));

export function href(page: string, name = "", query: Record<string, string | undefined> = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter((entry): entry is [string, string] => !!entry[1])).toString();
  return `#/${page}${name && "/" + encodeURIComponent(name)}${search && "?" + search}`;
}

export const navigate = (to: string) => void (location.hash = to);
