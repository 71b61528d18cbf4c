// Finds the request that a guarded call continues, or opens one. See docs/reference/sdk-calls.md.
import { hasExpired, lenientId, obtain, type AttemptOptions } from "./approval.js";
import { binding, type Described, type Variant } from "./arguments.js";
import { Caller } from "./caller.js";
import { canonical } from "./canonical.js";
import { notApproved, type Decision } from "./decision.js";
import { RefusedError } from "./errors.js";
import { Attempt } from "./hold.js";
import { keyOf, Question, withoutHistory } from "./question.js";
import { isUnused } from "./record.js";
import { Tracked } from "./request.js";
import type { Rule } from "./rule.js";
import type { Session } from "./session.js";

type Form = (variant?: Variant) => Promise<Described>;

/**
 * While its call waits, a receiver can become wide, which hides its id. A named receiver can also get its first output,
 * which adds $function. Neither must make it another call.
 */
const variants: Variant[] = [{ wide: true }, { wide: false }, { beforeOutputs: true }];

/** The text of a call without its function and its history. */
function textOf(call: Described["arguments"]): string {
  return canonical(Object.fromEntries(Object.entries(withoutHistory(call)).filter(([name]) => name !== "$function")));
}

/** In each method, the call is as `approve` would describe it, and `runs` identifies the function. */
export class GuardRequest {
  private readonly caller: Caller;
  private readonly server: string;

  constructor(
    private readonly session: Session,
    private readonly rule: Rule,
    private readonly attempt: AttemptOptions,
  ) {
    this.caller = new Caller(session, attempt.signal);
    this.server = rule.server ?? session.settings.id;
  }

  /** A hold that names no function is continued too: `approve` has opened it. */
  async withoutId(call: Described, runs: string): Promise<Decision> {
    const general = await Attempt.create(this.caller, await Question.create(this.session, call, this.rule));
    return this.#obtain((await general.isHeld()) ? call : await binding(call, runs));
  }

  /** The request's id does not depend on the function, so a replay after a deploy is recognized. */
  async withCallId(form: Form, runs: string, callId: string): Promise<Decision> {
    return this.withId(form, runs, await lenientId(callId, await form({ wide: true }), this.server));
  }

  async withId(form: Form, runs: string, id: string): Promise<Decision> {
    const call = await form();
    const exact = await binding(call, runs);
    try {
      return await this.#obtain(exact, id);
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== "other_call") throw error;
      const request = await Tracked.get(this.caller, id, this.rule);
      for (const variant of variants) {
        const twin = await binding(await form(variant), runs);
        if (request.fields.key === (await keyOf(twin, this.server))) return this.#obtain(twin, id);
      }
      const found = await this.#reconcile(request, call, exact);
      if (!found) throw error;
      return this.#obtain(found, id);
    }
  }

  /**
   * The request has another key. If that is only because it names no function, the call continues it. If it may be of
   * another function, such as one that a bundler has renamed, its approval is not used, and a run is not repeated.
   */
  async #reconcile(request: Tracked, call: Described, exact: Described): Promise<Described | undefined> {
    const { call: asked, fields } = request.state.record;
    if (asked.tool !== call.tool || asked.server !== this.server) return undefined;
    if (textOf(asked.arguments) !== textOf(call.arguments)) return undefined;
    const keys = await Promise.all([call, { ...call, unseen: "" }].map((form) => keyOf(form, this.server)));
    const isSame = keys.includes(fields.key);
    const question = await Question.create(this.session, exact, this.rule);
    const isNew = this.attempt.id === undefined && hasExpired(request, question.terms.timeoutMs);
    if (!isNew && isSame) return { ...call, arguments: withoutHistory(asked.arguments), key: fields.key };
    if (!isNew && !isUnused(fields) && request.state.decision) throw notApproved(request.state.decision);
    await request.askAgain(this.caller, question);
    return exact;
  }

  #obtain(call: Described, id?: string): Promise<Decision> {
    const [{ waitMs, signal }, lenient] = [this.attempt, id !== this.attempt.id];
    return obtain(this.session, call, this.rule, { id, lenient, renew: lenient, waitMs, signal });
  }
}
