// One event stream for all of a client's waits.
//
// An event only tells a waiter to look again, so an invented event costs a query. A hidden one arrives when the stream
// moves to the next node, where it continues from the last position that this node itself has reported.
import type { Caller } from "./caller.js";
import { DeliberdError, InputError, reading, UnavailableError } from "./errors.js";
import { connect } from "./events.js";
import { backoff, Limit, onAbort, sleep } from "./http.js";
import type { Session } from "./session.js";
import type { NodeStatusResult } from "./types.js";

/** Milliseconds within which a node must report its status. */
const probeTime = 2000;
/** Milliseconds for which the stream stays open while every waiter is busy. An abandoned loop stays busy for good. */
const lingerTime = 1000;
/** A longer timer would fire at once. */
const longestTimer = 2 ** 31 - 1;

/** The type of an event, and its subject unless it may be any. */
export type Topic = readonly [type: string, subject?: string];

const nameOf = (topic: Topic) => topic.join(" ");

/** Subscribe before you look, so that no event is missed. The stream starts only when somebody sleeps. */
export class Waiter {
  #woken = false;
  #resume: (() => void) | undefined;
  readonly #watcher: Watcher;

  constructor(
    private readonly caller: Caller,
    readonly topics: readonly Topic[],
  ) {
    this.#watcher = watcherOf(caller.session);
    this.#watcher.add(this);
  }

  /** Returns early if one of its events may have happened since it last returned, or since it has subscribed. */
  async sleep(ms: number): Promise<void> {
    const { signal } = this.caller;
    signal?.throwIfAborted();
    if (!this.#woken) await this.#watcher.streaming(() => this.#rest(ms));
    this.#woken = false;
    signal?.throwIfAborted();
  }

  wake(): void {
    this.#woken = true;
    this.#resume?.();
  }

  close(): void {
    this.#watcher.remove(this);
  }

  async #rest(ms: number): Promise<void> {
    const timer = setTimeout(() => this.wake(), Math.min(Math.max(ms, 0), longestTimer));
    const forget = onAbort(this.caller.signal, () => this.wake());
    await new Promise<void>((resolve) => (this.#resume = resolve));
    clearTimeout(timer);
    forget();
  }
}

/** The waiters of one client. */
class Watcher {
  /** Milliseconds for which the stream stays at one node. */
  turnMs = 30_000;
  readonly #waiters = new Map<string, Set<Waiter>>();
  #sleepers = 0;
  #stream: Stream | undefined;
  #linger: ReturnType<typeof setTimeout> | undefined;

  constructor(readonly session: Session) {}

  add(waiter: Waiter): void {
    for (const name of waiter.topics.map(nameOf)) {
      this.#waiters.set(name, (this.#waiters.get(name) ?? new Set<Waiter>()).add(waiter));
    }
  }

  remove(waiter: Waiter): void {
    for (const name of waiter.topics.map(nameOf)) {
      const waiters = this.#waiters.get(name);
      waiters?.delete(waiter);
      if (!waiters?.size) this.#waiters.delete(name);
    }
    if (this.#waiters.size) return;
    clearTimeout(this.#linger);
    this.#stream?.pause();
    this.#stream = undefined;
  }

  /** Keeps the stream open during `rest`. */
  async streaming(rest: () => Promise<void>): Promise<void> {
    clearTimeout(this.#linger);
    this.#sleepers++;
    const stream = (this.#stream ??= new Stream(this));
    stream.resume();
    await rest();
    if (--this.#sleepers === 0) this.#linger = setTimeout(() => stream.pause(), lingerTime);
  }

  wake(type: string, subject: string): void {
    for (const name of [nameOf([type, subject]), nameOf([type])]) {
      for (const waiter of this.#waiters.get(name) ?? []) waiter.wake();
    }
  }

  wakeAll(): void {
    for (const waiters of this.#waiters.values()) {
      for (const waiter of waiters) waiter.wake();
    }
  }
}

const watchers = new WeakMap<Session, Watcher>();

export function watcherOf(session: Session): Watcher {
  const watcher = watchers.get(session) ?? new Watcher(session);
  watchers.set(session, watcher);
  return watcher;
}

/** Reads the nodes' events in turn. After a pause it continues where it was. */
class Stream {
  readonly #session: Session;
  readonly #cursors = new Map<string, number>();
  #position: number;
  #running: AbortController | undefined;

  constructor(private readonly watcher: Watcher) {
    this.#session = watcher.session;
    this.#position = watcher.session.position;
  }

  resume(): void {
    if (this.#running) return;
    this.#running = new AbortController();
    this.#run(this.#running.signal).catch(() => undefined); // only a pause ends it
  }

  pause(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { nodes } = this.#session.settings;
    const unplaced = nodes.filter((node) => !this.#cursors.has(node) && node !== this.#session.node(this.#position));
    // A frozen node must not hold up the others.
    for (const node of unplaced) this.#probe(node, signal).catch(() => undefined);
    for (let failures = 0; ;) {
      const served = await this.#takeTurn(this.#session.node(this.#position++), signal);
      signal.throwIfAborted();
      failures = served ? 0 : failures + 1;
      if (failures && failures % nodes.length === 0) {
        await sleep(backoff(failures, nodes.length), signal);
        this.watcher.wakeAll(); // without any stream, the waiters have to poll
      } else if (served && this.#session.doubt) {
        this.#session.doubt = false;
        this.watcher.wakeAll();
      }
    }
  }

  /** Returns whether the node has served the whole turn. The waiters get lasting errors from their own queries. */
  async #takeTurn(node: string, signal: AbortSignal): Promise<boolean> {
    let turn: Limit | undefined;
    try {
      const since = await this.#probe(node, signal);
      turn = new Limit(this.watcher.turnMs, signal);
      for await (const { index, event } of connect(
        this.#session,
        node,
        { for: "me", since: String(since) },
        turn.signal,
      )) {
        if (event) this.watcher.wake(event.type, event.subject);
        this.#cursors.set(node, index);
      }
    } catch (error) {
      if (turn?.signal.aborted) return true;
      if (error instanceof DeliberdError && error.code === "beyond_log") this.#cursors.delete(node);
    } finally {
      turn?.end();
    }
    return false;
  }

  /** Fails for a frozen node, and returns the position from which a node's stream continues. */
  async #probe(node: string, signal: AbortSignal): Promise<number> {
    const status = await this.#session.ask<NodeStatusResult>(node, "node.status", {}, probeTime, signal);
    const end = await reading("the node's status", () => endOfLog(node, status));
    const cursor = this.#cursors.get(node);
    if (cursor !== undefined) return cursor;
    this.#cursors.set(node, end);
    this.watcher.wakeAll(); // for what has happened before this position
    return end;
  }
}

function endOfLog(node: string, { ready, attested, decision_log }: NodeStatusResult): number {
  if (!ready)
    throw new UnavailableError("not_ready", `the node at ${node} is not ready`, "check it with `deliberd status`");
  return Math.max((attested ?? decision_log).size - 1, 0);
}

/** Looks now and after each event, until `look` returns something or the time is over. It outlasts outages. */
export async function waitFor<T>(
  caller: Caller,
  topics: readonly Topic[],
  look: () => Promise<T | undefined>,
  waitMs: number,
): Promise<T | undefined> {
  const [{ session }, deadline] = [caller, performance.now() + waitMs];
  const waiter = new Waiter(caller, topics);
  try {
    for (let looks = 0, faults = 0; ; looks++) {
      const [position, began] = [session.position, performance.now()];
      let failed = false;
      try {
        const found = await look();
        if (found !== undefined) return found;
        faults = 0;
      } catch (error) {
        if (!(error instanceof UnavailableError)) faults++;
        if (isFinal(error) || faults > session.settings.nodes.length || performance.now() >= deadline) throw error;
        session.leave(position);
        failed = true;
      }
      if (performance.now() >= deadline) return undefined;
      if (!failed) await waiter.sleep(deadline - performance.now());
      const earliest = Math.min(began + Math.min(1000, 20 * looks * looks), deadline); // limits what invented events cost
      await caller.sleep(earliest - performance.now());
    }
  } finally {
    waiter.close();
  }
}

function isFinal(error: unknown): boolean {
  return !(error instanceof DeliberdError) || error instanceof InputError || error.code === "taken_over";
}
