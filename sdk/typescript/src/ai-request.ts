// The request of a model's call. Its id names the call's place in a conversation, so it outlasts a change of the call.
import { obtain, report } from "./approval.js";
import { ownArguments, type Described } from "./arguments.js";
import type { Caller } from "./caller.js";
import { canonical } from "./canonical.js";
import { notApproved, wasStarted, type Decision } from "./decision.js";
import { RefusedError } from "./errors.js";
import { sleep } from "./http.js";
import { Question, topicsOf, undecided } from "./question.js";
import { historyOf, isUnused, permits } from "./record.js";
import { Tracked } from "./request.js";
import type { Rule } from "./rule.js";
import { maxAsks } from "./running.js";
import { waitFor } from "./watch.js";

const refusals = ["rejected", "vetoed", "timed-out"];
/** Milliseconds between the looks at a call that another process may still be running. */
const lookEvery = 1000;

export class CallRequest {
  constructor(
    private readonly caller: Caller,
    readonly id: string,
    private readonly options: { pause: boolean; retryAfterMs: number | undefined },
  ) {}

  /** For a resumed call that needs no approval now. It still must not repeat a run, nor escape a refusal. */
  async waive(): Promise<void> {
    const earlier = await this.#find();
    if (!earlier) return;
    if (!isUnused(earlier.fields)) throw notApproved(refusalOf(earlier));
    await this.#withdraw(earlier, "the call no longer needs approval");
  }

  /** For a paused call that nothing can run any more. Saved messages can name any id, so the round must fit too. */
  async abandon(tool: string, subject: string): Promise<void> {
    const earlier = await this.#find();
    if (earlier?.state.record.call.tool !== tool || !isUnused(earlier.fields)) return;
    const isNamed = historyOf(earlier.fields).some((round) => round.subject === subject);
    if (isNamed) await this.#withdraw(earlier, "the agent no longer has this tool");
  }

  async #withdraw(earlier: Tracked, reason: string): Promise<void> {
    await earlier.withdraw(this.caller, reason);
    await report(this.caller.session, refusalOf(earlier), "not_run");
  }

  /** Undefined if there is none. */
  async #find(): Promise<Tracked | undefined> {
    try {
      // The cluster does not keep the approvers' keys. Nothing is started from this view, so any rule will do.
      return await Tracked.get(this.caller, this.id, { domain: "any" });
    } catch (error) {
      if (error instanceof RefusedError && error.code === "not_found") return undefined;
      throw error;
    }
  }

  /** With `start`, an approved decision lets this caller alone run the call. A run that pauses gets PendingError. */
  async decide(described: Described, rule: Rule, start: boolean): Promise<Decision> {
    const decision = await this.#obtain(described, rule, start);
    if (decision.approved) return decision;
    if (decision.result === "unknown" && this.options.retryAfterMs !== undefined) {
      return this.#retry(described, rule, start);
    }
    if (start && decision.result === "unknown" && wasStarted(decision)) return this.#outcome(rule);
    // `Client.decided` yields the request of a paused run until the program has saved what became of it.
    if (start && !this.options.pause && !decision.result) await report(this.caller.session, decision, "not_run");
    return decision;
  }

  /** Another worker may be running the call, so its result is awaited for the client's patience from its start. */
  async #outcome(rule: Rule): Promise<Decision> {
    const { patienceMs } = this.caller.session.defaults;
    const request = await Tracked.get(this.caller, this.id, rule);
    const look = async () => {
      await request.refresh(this.caller);
      return request.fields.finished || undefined;
    };
    const left = Math.min(request.fields.started_ms + patienceMs - Date.now(), patienceMs);
    if (left > 0) await waitFor(this.caller, topicsOf(request.fields.subject, false), look, left);
    return refusalOf(request);
  }

  async #obtain(described: Described, rule: Rule, consume: boolean): Promise<Decision> {
    const { session, signal } = this.caller;
    const options = { id: this.id, lenient: true, waitMs: this.options.pause ? 0 : Infinity, signal, consume };
    try {
      return await obtain(session, described, rule, options);
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== "other_call") throw error;
      return (await this.#replace(described, rule)) ?? obtain(session, described, rule, options);
    }
  }

  /** Asks for the call as it is now, with its history. It returns the earlier decision instead if that is final. */
  async #replace(described: Described, rule: Rule): Promise<Decision | undefined> {
    const earlier = await Tracked.get(this.caller, this.id, rule);
    const { fields } = earlier;
    const inputs = [described.arguments, earlier.state.record.call.arguments].map((shown) =>
      canonical(ownArguments(shown)),
    );
    const isCorrection = refusals.includes(fields.status) && inputs[0] !== inputs[1];
    const hasNotRun = isUnused(fields) || (permits(fields) && fields.result === "not_run");
    if (!hasNotRun && !isCorrection) return refusalOf(earlier);
    if (fields.earlier.filter(({ status }) => status === "withdrawn").length >= maxAsks) {
      console.warn(
        `deliberd: the call ${this.id} keeps changing; give Approvals a context function that names what matters`,
      );
      await earlier.withdraw(this.caller, "the call keeps changing");
      return refusalOf(earlier);
    }
    await earlier.askAgain(this.caller, await Question.create(this.caller.session, described, rule));
    return undefined;
  }

  /** Starts a call again whose last start has no result. A call that has changed or is voided is not. */
  async #retry(described: Described, rule: Rule, start: boolean): Promise<Decision> {
    const { retryAfterMs = 0, pause } = this.options;
    const question = await Question.create(this.caller.session, described, rule);
    const request = await Tracked.get(this.caller, this.id, rule);
    for (; request.fields.key === question.key && request.state.approval; await request.refresh(this.caller)) {
      // The cluster checks the time. This only keeps an early resume from writing.
      if (Date.now() >= request.fields.changed_ms + retryAfterMs) {
        if (!start) break;
        const decision = await request.start(this.caller, retryAfterMs);
        if (decision.approved || decision.lapsed || request.fields.finished) return decision;
      }
      if (pause) throw undecided(request.fields.subject, this.id);
      await sleep(lookEvery, this.caller.signal);
    }
    return refusalOf(request);
  }
}

/** The decision of a request that does not let this caller run its call. */
function refusalOf({ state: { decision }, fields }: Tracked): Decision {
  if (!decision) throw undecided(fields.subject, fields.id);
  return { ...decision, approved: false };
}
