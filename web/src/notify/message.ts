// What the page and the service worker share. A notification names a request, and has none of its arguments.

/** From the service worker to a page: a push for the request with this tag was shown, or a notification for this path was clicked. */
export interface WorkerMessage {
  pushed?: string;
  open?: string;
}

export interface Notice {
  /** The request's key in the inbox. A notification replaces an earlier one with the same tag. */
  tag: string;
  /** What a click opens, after "#". */
  path: string;
  call: boolean;
  from: string | undefined;
}

export function notification({ tag, path, call, from }: Notice, home: string): [title: string, options: NotificationOptions] {
  const body = from && /^[\w.:@/-]{1,128}$/.test(from) ? `From ${from}` : "";
  return [call ? "A tool call waits for you" : "A request waits for you", { tag, body, data: path, icon: `${home}/console/icon-192.png` }];
}
