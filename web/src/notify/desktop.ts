// Notifications from an open console. One tab shows them for all.
import { followWhileHidden } from "../api/events.js";
import { home, sleep } from "../api/nodes.js";
import { pathOf } from "../decisions/path.js";
import { onIdentity } from "../identity/index.js";
import type { Request } from "../inbox/requests.js";
import { navigate } from "../router.js";
import { choices, onChoices, permitted, register, registered, workers } from "./browser.js";
import { notification, type WorkerMessage } from "./message.js";

/** With push on, the page waits this long, and notifies only if no push has come. */
const pushTime = 5000;
const [notifierLock, focusLock] = [`deliberd-notifier ${home}`, `deliberd-focus ${home}`];

/** The keys of the requests in the last inbox. What waits when the page loads is not new. */
let waiting: Set<string> | undefined;
const pushed = new Set<string>();
let notifies = false;

export const desktopOn = () => choices().desktop === true && permitted();

/** Returns a function that asks for a lock, or gives it up. The browser releases the locks of a tab that closes. */
function lock(name: string, mode: LockMode, onChange?: (held: boolean) => void) {
  let asked: AbortController | undefined;
  return (wanted: boolean) => {
    if (wanted === (asked !== undefined)) return;
    asked?.abort();
    asked = wanted ? new AbortController() : undefined;
    const signal = asked?.signal;
    if (!signal) return;
    navigator.locks.request(name, { mode, signal }, async () => {
      if (signal.aborted) return;
      onChange?.(true);
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      onChange?.(false);
    }).catch(() => undefined); // given up before it was granted
  };
}

const wantToNotify = lock(notifierLock, "exclusive", (held) => followWhileHidden((notifies = held)));
const haveFocus = lock(focusLock, "shared");

function update() {
  wantToNotify(desktopOn());
  haveFocus(desktopOn() && document.hasFocus());
}

async function announce({ key, kind, id, by, asks }: Request) {
  if (choices().push) await sleep(pushTime);
  const focused = (await navigator.locks.query()).held?.some(({ name }) => name === focusLock);
  if (focused || pushed.has(key) || !waiting?.has(key)) return;
  const path = kind ? pathOf(kind, id) : `/?request=${encodeURIComponent(key)}`;
  const shown = notification({ tag: key, path, call: asks.some((ask) => ask.call), from: by }, home);
  // Android shows notifications only through a service worker, and a private window may have none.
  const registration = (await registered()) ?? (await register().catch(() => undefined));
  if (registration) return registration.showNotification(...shown);
  new Notification(...shown).onclick = () => {
    focus();
    navigate(path);
  };
}

async function withdraw(tag: string) {
  pushed.delete(tag);
  for (const shown of (await (await registered())?.getNotifications({ tag })) ?? []) shown.close();
}

/** Call it with each inbox that is loaded. It announces the new requests, and withdraws the notifications of those that no longer wait. */
export function noticeRequests(requests: Request[]) {
  const before = waiting;
  waiting = new Set(requests.map((request) => request.key));
  update();
  if (!before || !permitted()) return;
  const fresh = notifies ? requests.filter((request) => !before.has(request.key)) : [];
  const gone = [...before].filter((key) => !waiting?.has(key));
  void Promise.allSettled([...fresh.map(announce), ...gone.map(withdraw)]); // the inbox has them, whatever the browser refuses
}

onIdentity(() => {
  waiting = undefined;
  update();
});
onChoices(update);
addEventListener("focus", update);
addEventListener("blur", update);
workers?.addEventListener("message", ({ data }: MessageEvent<WorkerMessage>) => {
  if (data.pushed) pushed.add(data.pushed);
  if (data.open) navigate(data.open);
});
