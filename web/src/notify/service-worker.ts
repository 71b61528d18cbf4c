// Shows push messages and handles clicks on notifications. Its scope has no page, so it serves and caches nothing.
import { pathOf } from "../decisions/path.js";
import { notification, type Notice, type WorkerMessage } from "./message.js";

// TypeScript's library for workers cannot be loaded together with the DOM's.
interface Extendable {
  waitUntil(work: Promise<unknown>): void;
}
interface Tab {
  url: string;
  focus(): Promise<unknown>;
  postMessage(message: WorkerMessage): void;
}
declare const self: {
  registration: ServiceWorkerRegistration;
  clients: { matchAll(options: object): Promise<Tab[]>; openWindow(url: string): Promise<unknown> };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install", listener: () => void): void;
  addEventListener(type: "push", listener: (event: Extendable & { data: { text(): string } | null }) => void): void;
  addEventListener(type: "notificationclick", listener: (event: Extendable & { notification: Notification }) => void): void;
};

const home = new URL("..", location.href).href.slice(0, -1);

/** The console's tabs, the last focused first. A room is not left for a request. */
async function tabs() {
  const all = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  return all.filter(({ url }) => url.replace(/\/?([?#].*)?$/, "") === home && !url.includes("#/room/"));
}

function parse(payload: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(payload)) as Record<string, unknown>;
  } catch {
    return {};
  }
}

/** Any voter can write the payload, so it chooses only among fixed words, a principal's id and the pages of decisions. */
function read({ kind, subject, from, call }: Record<string, unknown>): Notice {
  const named = typeof kind === "string" && ["agora", "acp", "deliberatic"].includes(kind) && typeof subject === "string" && subject.length <= 257 && subject.isWellFormed();
  return { tag: named ? `${kind}/${subject}` : "inbox", path: named ? pathOf(kind, subject) : "/", call: call === true, from: typeof from === "string" ? from : undefined };
}

/** Browsers end a subscription whose messages show nothing. */
async function show(payload: string) {
  const message = parse(payload);
  if (message.kind === "test") return self.registration.showNotification("Notifications work", { body: "This is the test message from deliberd.", data: "/devices" });
  const notice = read(message);
  await self.registration.showNotification(...notification(notice, home));
  for (const tab of await tabs()) tab.postMessage({ pushed: notice.tag });
}

async function open(path: string) {
  const [tab] = await tabs();
  if (!tab) return self.clients.openWindow(`${home}/#${path}`);
  tab.postMessage({ open: path });
  return tab.focus();
}

self.addEventListener("install", () => void self.skipWaiting());
self.addEventListener("push", (event) => event.waitUntil(show(event.data?.text() ?? "")));
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(open(String(event.notification.data)));
});
