import { current, onIdentity, token, watchRevocation } from "../identity/index.js";
import { ApiError, httpError } from "./errors.js";
import { sleep, withFailover, type Attempt } from "./nodes.js";
import { messages } from "./sse.js";
import type { LogEvent } from "./types.js";

interface Subscriber {
  onEvent: (event: LogEvent) => void;
  onStart: (() => void) | undefined;
}

const subscribers = new Set<Subscriber>();
let running: AbortController | undefined;
/** The last leaf seen. Any node resumes after it. */
let position: string | undefined;

/**
 * Calls onEvent for each attested event from now on, once and in order, also across a failover.
 * onStart is called if the stream had to be opened first: reload then whatever was read before.
 * Returns a function that unsubscribes.
 */
export function subscribe(onEvent: (event: LogEvent) => void, onStart?: () => void): () => void {
  const subscriber = { onEvent, onStart };
  subscribers.add(subscriber);
  update();
  return () => {
    subscribers.delete(subscriber);
    update();
  };
}

/** Browsers open at most six connections to a host, so subscribers share one stream, and a hidden tab closes it. */
function update() {
  const needed = subscribers.size > 0 && current() !== undefined;
  if (!needed) position = undefined;
  if (needed && !document.hidden) {
    if (!running) void follow((running = new AbortController()).signal);
  } else {
    running?.abort();
    running = undefined;
  }
}

document.addEventListener("visibilitychange", update);
onIdentity(update);

async function follow(signal: AbortSignal) {
  while (!signal.aborted) {
    try {
      await watchRevocation(withFailover(read(signal), { signal, patience: 10_000 }));
    } catch (error) {
      if (error instanceof ApiError && error.code === "beyond_log") position = undefined;
    }
    await sleep(500);
  }
}

/** Reads one node's stream until it ends. If the node has cut it, the next request gets the reason. */
const read = (signal: AbortSignal): Attempt<void> => async (request) => {
  const response = await request(position === undefined ? "/events" : `/events?since=${position}`, { headers: { Authorization: `Bearer ${await token()}` } });
  if (!response.ok || !response.body) throw await httpError(response);
  for await (const { id, event, data } of messages(response.body)) {
    if (id === undefined || signal.aborted) continue;
    const first = position === undefined;
    position = id;
    if (first) notify((s) => s.onStart?.());
    if (event && data) {
      const parsed = JSON.parse(data) as LogEvent;
      notify((s) => s.onEvent(parsed));
    }
  }
};

/** A subscriber's exception must not look like a failure of the node. */
function notify(tell: (subscriber: Subscriber) => void) {
  for (const subscriber of [...subscribers]) {
    try {
      tell(subscriber);
    } catch (error) {
      reportError(error);
    }
  }
}
