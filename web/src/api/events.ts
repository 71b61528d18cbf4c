import { current, onIdentity, token, watchRevocation } from "../identity/index.js";
import { ApiError, httpError } from "./errors.js";
import { home, sleep, withFailover, type Attempt } from "./nodes.js";
import { messages } from "../../../sdk/typescript/src/sse.js";
import { Turn } from "./turn.js";
import type { LogEvent } from "./types.js";

interface Subscriber {
  onEvent: (event: LogEvent) => void;
  onStart: ((gap: boolean) => void) | undefined;
}

/** One message of the stream, as the tab that reads it passes it on. */
interface Step {
  reader: string | undefined;
  /** The position before this message. */
  after: number;
  id: number;
  event?: LogEvent;
}

const subscribers = new Set<Subscriber>();
let running: AbortController | undefined;
/** The last leaf seen. Any node resumes after it. */
let position: number | undefined;

// One visible tab reads the stream for all.
const turn = new Turn(`events ${home}`, 1, () => {
  running?.abort();
  if (turn.held) void follow((running = new AbortController()).signal);
});
const otherTabs = new BroadcastChannel(`deliberd-events ${home}`);
otherTabs.onmessage = ({ data }: MessageEvent<Step>) => needed() && data.reader === current()?.id && take(data);

/**
 * Calls onEvent for each attested event from now on, once and in order, also across a failover.
 * onStart is called when the stream begins, and with `gap` if this tab has missed events: reload then whatever was read before.
 * Returns a function that unsubscribes.
 */
export function subscribe(onEvent: (event: LogEvent) => void, onStart?: (gap: boolean) => void): () => void {
  const subscriber = { onEvent, onStart };
  subscribers.add(subscriber);
  update();
  return () => {
    subscribers.delete(subscriber);
    update();
  };
}

const needed = () => subscribers.size > 0 && current() !== undefined;

let whileHidden = false;

/** Lets this tab read the stream also while it is hidden. Only one tab may, since the timers of hidden tabs are too slow to take turns. */
export function followWhileHidden(follows: boolean) {
  whileHidden = follows;
  update();
}

function update() {
  if (!needed()) position = undefined;
  turn.want(needed() && (whileHidden || !document.hidden));
}

document.addEventListener("visibilitychange", update);
onIdentity(() => {
  turn.want(false); // the stream has the earlier identity's token
  update();
});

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
  const reader = current()?.id;
  let after = position; // another tab's message can move `position` meanwhile
  const response = await request(after === undefined ? "/events" : `/events?since=${after}`, { headers: { Authorization: `Bearer ${await token()}` } });
  if (!response.ok || !response.body) throw await httpError(response);
  for await (const { id, event, data } of messages(response.body)) {
    if (id === undefined || signal.aborted) continue;
    const step: Step = { reader, after: after ?? Number(id), id: Number(id), event: event && data ? (JSON.parse(data) as LogEvent) : undefined };
    after = step.id;
    otherTabs.postMessage(step);
    take(step);
  }
};

/** While the stream passes to another tab, a message can arrive twice, or one can be missed. */
function take({ after, id, event }: Step) {
  if (position !== undefined && id <= position) return;
  const [first, gap] = [position === undefined, position !== undefined && after > position];
  position = id;
  if (first || gap) notify((s) => s.onStart?.(gap));
  if (event) notify((s) => s.onEvent(event));
}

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
