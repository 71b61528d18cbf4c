// The queue of a program's requests that are decided and not finished. It delivers each at least once.
import { Caller } from "./caller.js";
import { DeliberdError, InputError, ProofError, reading, RefusedError, UnavailableError } from "./errors.js";
import { checkOptions, Handle, type Abortable } from "./handle.js";
import { checked, type Policy } from "./policy.js";
import { checkId, readFields, type Fields } from "./record.js";
import { Tracked } from "./request.js";
import { milliseconds } from "./rule.js";
import type { Session } from "./session.js";
import { Waiter, type Topic } from "./watch.js";

const topics: Topic[] = [["agora.resolved"], ["gate.used"]];
/** Milliseconds within which a node must return a page. */
const listTime = 5000;
/** In a row without a new request. A node passes over 10,000 pending ones for each. */
const maxIdlePages = 100;
/** Milliseconds; limits what invented events cost. */
const shortestPass = 50;

export interface PolicyOptions extends Abortable {
  /** What an approval must meet. By default that is the rule under which the request was asked. */
  policy?: Policy;
}

export interface DecidedOptions extends PolicyOptions {
  /** With false, the loop ends when each request has been yielded once. */
  wait?: boolean;
  /** The time after which a request that stays unfinished is yielded again; 30 s by default. */
  everyMs?: number;
}

/** A node's list cannot be read, or has a request that does not exist. */
class FaultyList extends Error {}

const nameOf = ({ id, call_sha256 }: Fields) => JSON.stringify([id, call_sha256]);

/** Throws InputError for what is neither a function nor a rule that a call could meet. */
export function checkPolicy({ settings }: Session, policy: Policy | undefined): Policy | undefined {
  return policy === undefined || typeof policy === "function" ? policy : checked(policy, settings.id);
}

export class Queue {
  readonly #caller: Caller;
  readonly #tools: string[];
  readonly #policy: Policy | undefined;
  readonly #everyMs: number;
  readonly #wait: boolean;
  /** When each delivered request is to be delivered again. */
  readonly #due = new Map<string, number>();

  /** Throws InputError for options that cannot be used. */
  constructor(session: Session, tools: string | readonly string[], options: DecidedOptions) {
    const { policy, wait = true, everyMs = 30_000, signal } = checkOptions(options, "policy", "wait", "everyMs");
    this.#caller = new Caller(session, signal);
    this.#tools = [tools].flat();
    this.#policy = checkPolicy(session, policy);
    this.#everyMs = milliseconds("everyMs", everyMs);
    this.#wait = wait;
    if (
      !this.#tools.length ||
      this.#tools.length > 256 ||
      !this.#tools.every((tool) => tool && typeof tool === "string")
    ) {
      throw new InputError(
        "malformed",
        "the tools are not 1 to 256 names",
        'give a name such as "refund", or a list of names',
      );
    }
  }

  async *handles(): AsyncGenerator<Handle> {
    const waiter = new Waiter(this.#caller, topics);
    try {
      for (;;) {
        const began = performance.now();
        try {
          yield* this.#pass();
        } catch (error) {
          await this.#outlast(error);
          continue;
        }
        if (!this.#wait) return;
        const next = [...this.#due.values()].reduce((a, b) => Math.min(a, b), performance.now() + this.#everyMs);
        await waiter.sleep(next - performance.now());
        await this.#caller.sleep(began + shortestPass - performance.now());
      }
    } finally {
      waiter.close();
    }
  }

  async #outlast(error: unknown): Promise<void> {
    const passing = error instanceof UnavailableError || error instanceof ProofError;
    if (!passing || !this.#wait || !this.#caller.session.reached) throw error;
    console.warn(`deliberd: the decided requests cannot be read, and will be read again: ${error.message}`);
    await this.#caller.sleep(1000);
  }

  /** Delivers what is due, from the lists of more nodes than may be Byzantine. */
  async *#pass(): AsyncGenerator<Handle> {
    const [{ session }, seen] = [this.#caller, new Set<string>()];
    let read = 0;
    for (const node of session.byReliability()) {
      try {
        yield* this.#deliver(node, seen);
        if (++read === session.witnesses) break;
      } catch (error) {
        if (!(error instanceof FaultyList)) throw error;
      }
    }
    if (!read) {
      await this.#caller.query("gate.requests", { tools: this.#tools }); // the usual retries show why
      throw new UnavailableError(
        "unavailable",
        "no node has listed the decided requests",
        "check them with `deliberd status`",
      );
    }
    for (const name of this.#due.keys()) {
      if (!seen.has(name)) this.#due.delete(name);
    }
  }

  async *#deliver(node: string, seen: Set<string>): AsyncGenerator<Handle> {
    for await (const listed of this.#list(node)) {
      const name = nameOf(listed);
      const isDue = !seen.has(name) && (this.#due.get(name) ?? 0) <= performance.now();
      seen.add(name);
      const request = isDue && (await this.#get(listed));
      if (!request) continue;
      yield new Handle(request);
      await this.#moveOn(request);
    }
  }

  /** Ends with FaultyList for a node that fails, or whose pages would never end. */
  async *#list(node: string): AsyncGenerator<Fields> {
    const ids = new Set<string>();
    let after: string | undefined;
    for (let idle = 0; idle < maxIdlePages;) {
      const [{ rows, next }, before] = [await this.#page(node, after), ids.size];
      for (const { id } of rows) ids.add(id);
      idle = ids.size > before ? 0 : idle + 1;
      yield* rows;
      if (!next) return;
      after = next;
    }
    throw new FaultyList();
  }

  async #page(node: string, after: string | undefined): Promise<{ rows: Fields[]; next: string | undefined }> {
    const { session, signal } = this.#caller;
    const read = async () => {
      const params = { tools: this.#tools, after };
      const page = await session.ask<{ requests: unknown[]; next?: string }>(
        node,
        "gate.requests",
        params,
        listTime,
        signal,
      );
      const rows = page.requests.map(readFields);
      for (const { id } of rows) checkId(id);
      return { rows, next: page.next };
    };
    return reading("the list of requests", read, signal).catch((error: unknown) => {
      throw error instanceof DeliberdError ? new FaultyList() : error;
    });
  }

  /** Reads a listed request again, because another worker may have finished it while this one was busy. */
  async #get(listed: Fields): Promise<Tracked | undefined> {
    const request = await Tracked.get(this.#caller, listed.id, this.#policy).catch((error) =>
      this.#passOver(listed, error),
    );
    if (!request) return undefined;
    const [{ fields }, { record, decision, shortfall }] = [request, request.state];
    if (
      fields.call_sha256 !== listed.call_sha256 ||
      fields.finished ||
      !decision ||
      !this.#tools.includes(record.call.tool)
    ) {
      this.#due.delete(nameOf(listed));
      return undefined;
    }
    if (shortfall) warn(fields, "has an approval that does not meet its rule", shortfall);
    return request;
  }

  /** One request, or a policy that fails for it, must not hide the others. */
  #passOver(listed: Fields, error: unknown): undefined {
    if (this.#caller.signal?.aborted || error instanceof UnavailableError) throw error;
    if (error instanceof RefusedError && error.code === "not_found" && error.details.id === listed.id)
      throw new FaultyList();
    warn(listed, "is passed over", error);
    this.#due.set(nameOf(listed), performance.now() + this.#everyMs);
    return undefined;
  }

  /** The program has seen the request, so one that can never run is done with. */
  async #moveOn(request: Tracked): Promise<void> {
    if (request.isRefused && !request.fields.finished) {
      const result = request.fields.status === "unknown" ? "unknown" : "not_run";
      await request.finish(this.#caller, result).catch((error: unknown) => {
        if (!(error instanceof DeliberdError)) throw error;
        // With other_call, it has been asked again.
        if (error.code !== "other_call") warn(request.fields, "cannot be finished, and will come again", error);
      });
    }
    if (request.fields.finished) this.#due.delete(nameOf(request.fields));
    else this.#due.set(nameOf(request.fields), performance.now() + this.#everyMs);
  }
}

function warn({ id }: Fields, predicate: string, error: unknown): void {
  const cause = error instanceof DeliberdError ? error.message : error;
  console.warn("deliberd: the request %s %s:", JSON.stringify(id), predicate, cause);
}
