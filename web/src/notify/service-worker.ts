// Shows push messages and handles clicks on notifications. Its scope has no page, so it serves and caches nothing.
import { home } from "../api/nodes.js";
import { pathOf } from "../decisions/path.js";
import { notification, type Notice, type WorkerMessage } from "./message.js";
import { subscriptionChanged } from "./renewal.js";

// TypeScript's library for workers cannot be loaded together with the DOM's.
interface Extendable {
  waitUntil(work: Promise<unknown>): void;
}
interface Tab {
  url: string;
  focused: boolean;
  focus(): Promise<unknown>;
  postMessage(message: WorkerMessage): void;
}
declare const self: {
  registration: ServiceWorkerRegistration;
  clients: { matchAll(options: object): Promise<Tab[]>; openWindow(url: string): Promise<unknown> };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install", listener: () => void): void;
  addEventListener(type: "push", listener: (event: Extendable & { data: { text(): string } | null }) => void): void;
  addEventListener(type: "pushsubscriptionchange", listener: (event: Extendable) => void): void;
  addEventListener(type: "notificationclick", listener: (event: Extendable & { notification: Notification }) => void): void;
};

/** The tabs that may show a path, the last focused first. A room is not left for a request, nor any page for a room. */
async function tabs(path: string) {
  const all = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  const fits = (url: string) => (path.startsWith("/room/") ? url.endsWith(`#${path}`) : !url.includes("#/room/"));
  return all.filter(({ url }) => url.replace(/\/?([?#].*)?$/, "") === home && fits(url));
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

const roomNews = new Map<unknown, string>([
  ["agreed", "Your plan is agreed"],
  ["time", "Your plan has a new time"],
  ["waiting_list", "News about your place and the waiting list"],
]);

/** A room's notification replaces its last one, and makes no sound while the person looks at the room. */
async function showRoom({ room, seat, waits, news }: Record<string, unknown>) {
  const named = [room, seat].every((id) => typeof id === "string" && /^[\w-]{1,128}$/.test(id));
  const path = named ? `/room/${String(room)}/${String(seat)}` : "/rooms";
  const [title = "Your room has news", body = ""] = [roomNews.get(news) ?? [], waits === true ? "Your room is waiting for you" : []].flat();
  const silent = (await tabs(path)).some((tab) => tab.focused);
  const options = { tag: path, body, data: path, icon: `${home}/console/icon-192.png`, silent, renotify: !silent };
  return self.registration.showNotification(title, options);
}

/** Browsers end a subscription whose messages show nothing. */
async function show(payload: string) {
  const message = parse(payload);
  if (message.kind === "test") return self.registration.showNotification("Notifications work", { body: "This is the test message from deliberd.", data: "/devices" });
  if (message.kind === "room") return showRoom(message);
  const notice = read(message);
  await self.registration.showNotification(...notification(notice, home));
  for (const tab of await tabs(notice.path)) tab.postMessage({ pushed: notice.tag });
}

async function open(path: string) {
  const [tab] = await tabs(path);
  if (!tab) return self.clients.openWindow(`${home}/#${path}`);
  tab.postMessage({ open: path });
  return tab.focus();
}

self.addEventListener("install", () => void self.skipWaiting());
self.addEventListener("push", (event) => event.waitUntil(show(event.data?.text() ?? "")));
self.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(subscriptionChanged(self.registration)));
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(open(String(event.notification.data)));
});
