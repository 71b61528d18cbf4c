// Runs a call once it is approved as it is, and reports how it has ended.
import { report } from "./approval.js";
import type { Snapshot } from "./arguments.js";
import { approving, notApproved, type Decision, type Result } from "./decision.js";
import { RefusedError } from "./errors.js";
import type { Session } from "./session.js";

/** How often a call that changes while it waits is asked for. */
export const maxAsks = 3;

/** A call that needs an approval. */
export interface Question {
  /** Reads the call's values as they are now. */
  read(): Snapshot;
  decide(snapshot: Snapshot): Promise<Decision>;
}

interface Decided {
  decision: Decision;
  /** Whether the call is still the approved one. What could not be copied may have changed. */
  isCurrent(): boolean;
}

function callChanged({ call, id }: Decision): RefusedError {
  const message = `the receiver, the context or an argument of ${call.tool} changed while its call waited, so it has not run`;
  const fix = "ask again; leave out what does not decide the call with a describeAs method";
  return new RefusedError("call_changed", message, fix, { id });
}

async function decide(question: Question): Promise<Decided> {
  const snapshot = question.read();
  const isCurrent = () => {
    try {
      return question.read().equals(snapshot);
    } catch {
      return false; // it could be read before
    }
  };
  return { decision: await question.decide(snapshot), isCurrent };
}

/**
 * `ask` returns null for a call that needs no approval. Between the last look at the call's values and `run`, nothing
 * is awaited, so no other code can change them.
 */
export async function runApproved<R>(
  session: Session,
  ask: () => Question | null,
  asks: number,
  run: () => R,
): Promise<Awaited<R>> {
  for (let asked = 1; ; asked++) {
    const question = ask();
    if (!question) return await approving(undefined, run);
    const decided = await decide(question);
    if (!decided.decision.approved) throw notApproved(decided.decision);
    if (decided.isCurrent()) return carryOut(session, decided, run);
    await report(session, decided.decision, "not_run");
    if (asked >= asks) throw callChanged(decided.decision);
  }
}

async function carryOut<R>(session: Session, decided: Decided, run: () => R): Promise<Awaited<R>> {
  let result: Awaited<R>;
  try {
    result = await approving(decided.decision, run);
  } catch (error) {
    await report(session, decided.decision, "failed");
    throw error;
  }
  const tag = Object.prototype.toString.call(result);
  if (tag === "[object Generator]") watch(result as Generator, new Steps(session, decided));
  else if (tag === "[object AsyncGenerator]") watchAsync(result as AsyncGenerator, new Steps(session, decided));
  else await report(session, decided.decision, "ran");
  return result;
}

type Method = "next" | "return" | "throw";

const methods = ["next", "return", "throw"] as const;

/** The steps of an approved generator, whose body runs only when it is iterated. */
class Steps {
  #started = false;
  #report: Promise<void> | undefined;

  constructor(
    private readonly session: Session,
    private readonly decided: Decided,
  ) {}

  take<R>(method: Method, step: () => R): R {
    const { decision } = this.decided;
    if (method === "next" && !this.#started) {
      if (!this.#report && !this.decided.isCurrent()) throw callChanged(decision);
      this.#started = true;
    }
    return approving(decision, step);
  }

  /** Reports the first end. */
  end(result: Result): Promise<void> {
    return (this.#report ??= report(this.session, this.decided.decision, this.#started ? result : "not_run"));
  }
}

/** The generator stays the same object, with its iterator helpers. It cannot wait for its report. */
function watch(generator: Generator, steps: Steps): void {
  const close = generator.return.bind(generator);
  for (const method of methods) {
    const step = generator[method].bind(generator) as (value: unknown) => IteratorResult<unknown>;
    generator[method] = (value?: unknown) => {
      try {
        const result = steps.take(method, () => step(value));
        if (result.done) void steps.end("ran");
        return result;
      } catch (error) {
        void steps.end("failed");
        close(undefined);
        throw error;
      }
    };
  }
}

function watchAsync(generator: AsyncGenerator, steps: Steps): void {
  const close = generator.return.bind(generator);
  for (const method of methods) {
    const step = generator[method].bind(generator) as (value: unknown) => Promise<IteratorResult<unknown>>;
    generator[method] = async (value?: unknown) => {
      try {
        const result = await steps.take(method, () => step(value));
        if (result.done) await steps.end("ran");
        return result;
      } catch (error) {
        await Promise.all([close(undefined), steps.end("failed")]);
        throw error;
      }
    };
  }
}
