// A call without an id. It holds its decision until the deadline, and one attempt consumes it, as in the gate.
import { ignoreRefusal, type Caller } from "./caller.js";
import { hashOf } from "./canonical.js";
import { afterLapse, lapseIn, type Decision, type ToolCall } from "./decision.js";
import { ProofError, RefusedError } from "./errors.js";
import { ulid } from "./keys.js";
import { boundId, checkUnspent, scopeOfKey, spend } from "./once.js";
import { proposalHash, topicsOf, undecided, type Question } from "./question.js";
import { decisionOf, explain, proveEnd, proveUse, readRound, timestamp, type Ending, type Place } from "./round.js";
import { expectedOf } from "./rule.js";
import type { Answer, Session } from "./session.js";
import type { GateGetResult, GateHoldResult, GateUseResult } from "./types.js";
import { waitFor } from "./watch.js";

/** Milliseconds beyond a request's timeout, to prove what was decided at its end. */
const proofTime = 15_000;
/** An approved round can never meet the rule after these. */
const unmet = ["other_rule", "too_few_approvals", "too_few_operators"];

/** One attempt at a call. */
export class Attempt {
  private constructor(
    private readonly caller: Caller,
    private readonly question: Question,
    private readonly key: string,
    private readonly id: string,
  ) {}

  static async create(caller: Caller, question: Question): Promise<Attempt> {
    const [id, { call, terms, unseen, rule }] = [ulid(), question];
    const more = [...(unseen ? [unseen] : []), ...(rule.keys ? [scopeOfKey()] : [])];
    // The cluster stores open holds under this hash, so its form is fixed, with the null.
    const key = await hashOf([call, terms, null, ...more]);
    // The approvers sign the call's id, so the nodes must have no choice of it.
    return new Attempt(caller, question, key, rule.keys ? await boundId(key, id) : id);
  }

  async decide(waitMs: number): Promise<Decision> {
    const { caller, question } = this;
    const open = !waitMs && (await this.#openCall());
    if (open && !(await question.isCovered(caller))) throw undecided(this.#subject(open), open);
    const use = await this.#standing();
    if (use) return this.#judge(use);
    const held = await this.#hold();
    const mine = { call: held.result.call, attempt: this.id };
    const call = await this.#propose(held.result).catch(async (error: unknown) => {
      // After any other error the proposal may still arrive, and needs its hold.
      if (error instanceof RefusedError && !error.outcomeUnknown) await tell(caller.session, "gate.release", mine);
      throw error;
    });
    let decision: Decision;
    try {
      decision = await this.#judge(await this.#await(call, held, waitMs));
    } catch (error) {
      // After gate.consume the next attempt opens a new request. After gate.release the approvers see that nobody waits.
      const isUnmet = error instanceof ProofError && unmet.includes(error.code);
      await tell(
        caller.session,
        isUnmet ? "gate.consume" : "gate.release",
        isUnmet ? { ...mine, approved: false } : mine,
      );
      throw error;
    }
    return this.#consume(decision, mine);
  }

  /** Whether enough nodes say that an earlier attempt has left a hold for this call. It writes nothing. */
  async isHeld(): Promise<boolean> {
    const claims = await this.caller.canvass("gate.held", { key: this.key }, () => true);
    return claims.every(Boolean);
  }

  /** Uses a standing approval, or offers one. The cluster can refuse that, for example if a scope is too long. */
  #standing(): Promise<Ending | undefined> {
    return this.#useStanding({ ...this.question.call, id: this.id }, { hold: this.key }).catch(ignoreRefusal);
  }

  /** The ULID of this call, if an earlier attempt has asked for it and its round is open. It writes nothing. */
  async #openCall(): Promise<string | undefined> {
    const proposed = async ({ call, proposal_sha256 }: GateHoldResult) => {
      return proposal_sha256 === (await proposalHash(this.#proposal(call))) ? call : undefined;
    };
    const [call, ...others] = await this.caller.canvass("gate.held", { key: this.key }, proposed);
    if (!call || others.length) return undefined;
    const stamps = await this.#resolvedAt(this.#subject(call)).catch(ignoreRefusal);
    return stamps?.length === 1 && stamps[0] === 0 ? call : undefined;
  }

  /** The cluster tells only one retry that a voided call may have run, so that retry must be able to verify it. */
  async #checkRecovery(): Promise<void> {
    const voidedSince = ({ state, since }: GateHoldResult) => (state === "voided" ? since : undefined);
    const [leaf, ...others] = await this.caller.canvass("gate.held", { key: this.key }, voidedSince);
    if (leaf !== undefined && !others.length) await this.caller.prove({ leaf }).catch(ignoreRefusal);
  }

  async #hold(): Promise<Answer<GateHoldResult>> {
    const { key, id, question } = this;
    await this.#checkRecovery();
    const held = await this.caller.act<GateHoldResult>("gate.hold", {
      key,
      attempt: id,
      timeout_ms: question.terms.timeoutMs,
    });
    if (held.result.attempt !== id) throw takenOver();
    if (held.result.state === "voided") throw voided(held.result.subject);
    if (question.rule.keys) await checkUnspent(key, held.result.call);
    return held;
  }

  /** Proposes the call, or checks that an earlier attempt has proposed exactly this. */
  async #propose(hold: GateHoldResult): Promise<ToolCall> {
    const body = this.#proposal(hold.call);
    if (!hold.subject) {
      // Attempts that propose at the same time sign the same action.
      const action = await this.caller.session.sign("agora.propose", body, hold.call);
      await this.question.checkRule(this.caller);
      await this.caller.submit(action);
    } else if (hold.proposal_sha256 !== (await proposalHash(body))) {
      const fix = "find out who else has the program's key, and replace it with `deliberd agent rotate`";
      throw new ProofError(
        "unproven",
        "the request that is held for this call is not the one that it would have opened",
        fix,
      );
    }
    return body.action;
  }

  async #await(call: ToolCall, held: Answer<GateHoldResult>, waitMs: number): Promise<Ending> {
    const [{ caller, question }, hold, subject] = [this, held.result, this.#subject(call.id)];
    const place = { subject, call_sha256: await hashOf(call) };
    const left = hold.subject ? hold.expires_ms - held.stampMs : question.terms.timeoutMs;
    const checkHold = ({ attempt }: GateGetResult) => {
      if (attempt !== this.id) throw takenOver();
    };
    const look = async () => {
      const found = (await this.#release(call, subject)) ?? (await this.#ending(place));
      if (!found) await caller.query("gate.get", { gate: caller.me, subject }, checkHold);
      return found;
    };
    const topics = topicsOf(subject, question.releasable);
    const ending = await waitFor(caller, topics, look, Math.min(waitMs, left + proofTime));
    if (!ending) throw undecided(subject, call.id);
    return ending;
  }

  /** Undefined while the round is open. If the nodes disagree on that, a proof decides. */
  async #ending(place: Place): Promise<Ending | undefined> {
    const stamps = await this.#resolvedAt(place.subject);
    for (const stamp of stamps.filter(Boolean)) {
      try {
        return await explain(this.caller, await proveEnd(this.caller, place.subject, stamp), place);
      } catch (error) {
        const isLast = stamp === stamps.at(-1) && !stamps.includes(0);
        if (isLast || !(error instanceof ProofError || error instanceof RefusedError)) throw error;
      }
    }
    return undefined;
  }

  /** When the nodes say that the round has ended, or 0. */
  #resolvedAt(subject: string): Promise<number[]> {
    return readRound(this.caller, subject, ({ resolution }) => (resolution ? timestamp(resolution.resolvedAt) : 0));
  }

  async #consume(decision: Decision, mine: { call: string; attempt: string }): Promise<Decision> {
    const [{ caller }, { approved, outcome, subject }] = [this, decision];
    try {
      // Only the proven response to this action lets the call run. A release has consumed the hold already.
      if (approved && outcome !== "standing") await caller.act("gate.consume", { ...mine, approved });
    } catch (error) {
      const lapsed = lapseIn(error);
      if (!lapsed) throw error;
      decision = afterLapse(decision, lapsed);
      await tell(caller.session, "gate.report", { subject, result: "not_run" });
    }
    if (!decision.approved) await tell(caller.session, "gate.consume", { ...mine, approved: false });
    else if (this.question.rule.keys) spend(mine.call);
    return decision;
  }

  /** Replaces the call's round with the use of a standing approval that has been given meanwhile, if the cluster lets it. */
  async #release(call: ToolCall, subject: string): Promise<Ending | undefined> {
    if (!(await this.question.isCovered(this.caller))) return undefined;
    try {
      return await this.#useStanding(call, { instead_of: subject, attempt: this.id });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.question.releasable = error.code !== "not_releasable";
      return undefined;
    }
  }

  /** Sends gate.use with `more`, and returns the use if a standing approval covers the call. */
  async #useStanding(call: ToolCall, more: Record<string, string>): Promise<Ending | undefined> {
    if (!this.question.scope) return undefined;
    const { result, stampMs } = await this.caller.act<GateUseResult>("gate.use", {
      ...this.question.use(this.caller, call),
      ...more,
    });
    const subject = result.standing?.[0]?.subject;
    if (!subject) return undefined;
    return proveUse(this.caller, { subject, call_sha256: await hashOf(call) }, stampMs, call);
  }

  async #judge(ending: Ending): Promise<Decision> {
    const { rule, terms } = this.question;
    return decisionOf(ending, { ...expectedOf(rule, terms), callSha256: await hashOf(ending.call) });
  }

  #proposal(id: string) {
    return { ...this.question.terms, action: { ...this.question.call, id } };
  }

  #subject(call: string): string {
    return `${this.caller.me}/${call}`;
  }
}

/** Sends an action that only informs the approvers, without holding up the caller for long. */
export async function tell(session: Session, kind: string, body: object): Promise<void> {
  await session.act(kind, body, { patienceMs: 3000, verify: false }).catch(() => undefined);
}

function takenOver(): RefusedError {
  const fix = "use that call's result, or give each call its own id";
  return new RefusedError("taken_over", "a later, identical call has taken over this request", fix);
}

/** The cluster says this to the first retry after a restore. The next one opens a new round. */
function voided(subject: string | undefined): RefusedError {
  const message = `a restore or recovery of the cluster has voided the decision ${subject}, and its call may have run`;
  const fix = "find out whether it ran; if it did not, make the call again, which asks the approvers anew";
  return new RefusedError("voided", message, fix, { subject });
}
