import type { Inbox } from "./inbox/requests.js";
import type { Loader } from "./ui/loader.js";

/** One page of the console. */
export interface Route {
  /** The path after "#". ":name" matches one segment, and "*name" the rest of the path. */
  path: string;
  title: string;
  /** Shown without navigation, and without a signed-in person. */
  bare?: boolean;
  /** A page of rooms: it has a top bar instead of the navigation, and needs no sign-in. */
  guest?: boolean;
  /** Shown with navigation even if nobody is signed in. */
  open?: boolean;
  /** The page's elements stay when only the query changes. */
  keepsState?: boolean;
  render(params: Record<string, string>, query: URLSearchParams, inbox: Loader<Inbox>): unknown;
}

export interface Match {
  route: Route;
  path: string;
  params: Record<string, string>;
  query: URLSearchParams;
}

/** Finds the route for a location hash such as "#/decisions/agora/ada/d1?x=1". */
export function match(routes: Route[], hash: string): Match | undefined {
  const [, path = "", search = ""] = /^#?([^?]*)\??(.*)$/.exec(hash) ?? [];
  for (const route of routes) {
    const pattern = route.path.replace(/:(\w+)/g, "(?<$1>[^/]+)").replace(/\*(\w+)/, "(?<$1>.+)");
    const found = new RegExp(`^${pattern}$`).exec(path || "/");
    if (found) {
      const params = Object.fromEntries(Object.entries(found.groups ?? {}).map(([name, value]) => [name, decode(value)]));
      return { route, path: path || "/", params, query: new URLSearchParams(search) };
    }
  }
  return undefined;
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** The query of the browser's address, without its "?". */
export const currentQuery = (): string => location.hash.replace(/^[^?]*\??/, "");

/** Opens a page. With replace, the current page leaves the history. */
export function navigate(path: string, replace = false): void {
  if (replace) location.replace(`#${path}`);
  else location.hash = path;
}
