// What the page and the service worker share. A notification names a request, and of its arguments has only the title of a coding agent's call.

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
  /** Of a coding agent's call. */
  title: string | undefined;
}

/** A node has escaped the title already, unless it is faulty. */
const oneLine = (title: string) => [...title].slice(0, 200).join("").replace(/[\p{C}\p{Zl}\p{Zp}]/gu, "\uFFFD");

export function notification({ tag, path, call, from, title }: Notice, home: string): [title: string, options: NotificationOptions] {
  const sender = from && /^[\w.:@/-]{1,128}$/.test(from) ? `From ${from}` : "";
  const waits = call ? "A tool call waits for you" : "A request waits for you";
  const [heading, body] = call && title ? [oneLine(title), `${waits}. ${sender}`.trim()] : [waits, sender];
  return [heading, { tag, body, data: path, icon: `${home}/console/icon-192.png` }];
}
