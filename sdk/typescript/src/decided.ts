// The queue of a program's requests that are decided and not finished. It delivers each at least once.
import { attestedRecord } from "./ask.js";
import { Caller } from "./caller.js";
import { DeliberdError, InputError, ProofError, RefusedError, UnavailableError } from "./errors.js";
import { checkOptions, Handle, type Abortable } from "./handle.js";
import { NotANodeError } from "./http.js";
import { FaultyList, Listing } from "./listing.js";
import { checked, type Policy } from "./policy.js";
import { proveNewest, readClaims, type Fields } from "./record.js";
import { Tracked } from "./request.js";
import { milliseconds } from "./rule.js";
import type { Session } from "./session.js";
import { Waiter, type Topic } from "./watch.js";

const topics: Topic[] = [["agora.resolved"], ["gate.used"]];
const refused = ["rejected", "vetoed", "timed-out", "withdrawn"];
/** The codes that say that another process has changed a request. */
const overtaken = ["other_call", "already_started", "already_reported"];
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
  /** The addresses at which something else than a node has responded. */
  readonly #foreign = new Set<string>();
  #hasRead = false;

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
    if (!passing || !this.#wait || this.#isMisconfigured()) throw error;
    console.warn(`deliberd: the decided requests cannot be read, and will be read again: ${error.message}`);
    await this.#caller.sleep(1000);
  }

  #isMisconfigured(): boolean {
    return !this.#hasRead && this.#caller.session.settings.nodes.every((node) => this.#foreign.has(node));
  }

  /** Delivers what is due, from the lists of more nodes than may be Byzantine. */
  async *#pass(): AsyncGenerator<Handle> {
    const [{ session }, seen] = [this.#caller, new Set<string>()];
    let read = 0;
    for (const node of session.byReliability()) {
      try {
        yield* this.#deliver(new Listing(this.#caller, node, this.#tools), seen);
        this.#hasRead = true;
        if (++read === session.witnesses) break;
      } catch (error) {
        if (!(error instanceof FaultyList)) throw error;
        session.demote(node);
        if (error.cause instanceof NotANodeError) this.#foreign.add(node);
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

  async *#deliver(listing: Listing, seen: Set<string>): AsyncGenerator<Handle> {
    for await (const row of listing.rows()) {
      const name = nameOf(row);
      const isDue = !seen.has(name) && (this.#due.get(name) ?? 0) <= performance.now();
      seen.add(name);
      const request = isDue && (await this.#get(row, listing));
      if (!request) continue;
      yield new Handle(request);
      await this.#moveOn(request);
      listing.noteDelivered();
    }
  }

  /** Reads a listed request again, because another worker may have finished it while this one was busy. */
  async #get(row: Fields, listing: Listing): Promise<Tracked | undefined> {
    let request: Tracked | undefined;
    try {
      request = await this.#read(row);
    } catch (error) {
      if (this.#caller.signal?.aborted || error instanceof UnavailableError || error instanceof FaultyList) throw error;
      await this.#passOver(row, error);
      return undefined;
    }
    if (!request) {
      this.#due.delete(nameOf(row));
      listing.noteStale();
    } else if (request.state.shortfall instanceof ProofError) {
      warn(row, "has an approval that does not meet its rule", request.state.shortfall);
    }
    return request;
  }

  /** Undefined if the row is not in the queue. That usually needs no proof. */
  async #read(row: Fields): Promise<Tracked | undefined> {
    const isQueued = (fields: Fields | undefined) =>
      fields?.call_sha256 === row.call_sha256 && !fields.finished && fields.status !== "pending";
    const claims = await readClaims(this.#caller, row.id);
    if (!claims.some(Boolean)) throw new FaultyList();
    const record = claims.some(isQueued) ? await proveNewest(this.#caller, row.id, claims) : undefined;
    if (!record || !isQueued(record.fields) || !this.#tools.includes(record.call.tool)) return undefined;
    return Tracked.of(this.#caller, record, this.#policy);
  }

  /** One request, or a policy that fails for it, must not hide the others. */
  async #passOver(row: Fields, error: unknown): Promise<void> {
    const mayBeErased = error instanceof DeliberdError && refused.includes(row.status);
    if (mayBeErased && (await this.#finishErased(row).catch(ignoreFailure))) {
      warn(row, "is finished, because it was refused and its call is erased", error);
      return;
    }
    warn(row, "is passed over (if its call is erased, report its result with gate.finish)", error);
    this.#due.set(nameOf(row), performance.now() + this.#everyMs);
  }

  /** An erased round has no proofs. The refusal of a report on no call changes nothing, and proves the record. */
  async #finishErased({ id, subject }: Fields): Promise<boolean> {
    const caller = this.#caller;
    if ((await refusalOf(caller.query("agora.get", { roundId: subject })))?.code !== "erased") return false;
    const report = { id, call_sha256: "0".repeat(64), result: "not_run", unstarted: true };
    const fields = attestedRecord(await refusalOf(caller.act("gate.finish", report)), "other_call");
    if (!fields || !refused.includes(fields.status) || fields.subject !== subject) return false;
    await caller.act("gate.finish", { ...report, call_sha256: fields.call_sha256 });
    return true;
  }

  /** The program has seen the request, so a refused one is done with. A voided one may have run, so it stays. */
  async #moveOn(request: Tracked): Promise<void> {
    if (request.isRefused && !request.fields.result) {
      await request.finish(this.#caller, "not_run").catch((error: unknown) => {
        if (!(error instanceof DeliberdError)) throw error;
        if (!overtaken.includes(error.code)) warn(request.fields, "cannot be finished, and will come again", error);
      });
    }
    if (request.fields.finished) this.#due.delete(nameOf(request.fields));
    else this.#due.set(nameOf(request.fields), performance.now() + this.#everyMs);
  }
}

async function refusalOf(call: Promise<unknown>): Promise<RefusedError | undefined> {
  try {
    await call;
    return undefined;
  } catch (error) {
    if (error instanceof RefusedError) return error;
    throw error;
  }
}

function ignoreFailure(error: unknown): undefined {
  if (error instanceof DeliberdError) return undefined;
  throw error;
}

function warn({ id }: Fields, predicate: string, error: unknown): void {
  const cause = error instanceof DeliberdError ? error.message : error;
  console.warn("deliberd: the request %s %s:", JSON.stringify(id), predicate, cause);
}
