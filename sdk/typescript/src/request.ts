// A request with an id, from its decision to the report of its result.
import { describe, ownArguments, withNamesOf } from "./arguments.js";
import { ask, attestedRecord, checkSameCall, findOrAsk, notFound } from "./ask.js";
import { Caller } from "./caller.js";
import { canonical, hashOf } from "./canonical.js";
import { hiddenLike, hiddenNames, type Values } from "./collected.js";
import { copy } from "./copy.js";
import { afterLapse, approving, checkResult, lapseIn, lapses, notApproved, NotApprovedError } from "./decision.js";
import type { Decision, Result } from "./decision.js";
import { DeliberdError, InputError, ProofError, RefusedError } from "./errors.js";
import { spend } from "./once.js";
import { ruleFor, type Policy } from "./policy.js";
import { describeCall, proposalHash, Question, topicsOf, undecided, withoutHistory } from "./question.js";
import { recordedRule } from "./rebuilt.js";
import { checkId, historyOf, isOverridden, isUnused, load, permits, prove, readFields } from "./record.js";
import type { Fields, Proven } from "./record.js";
import { decisionOf, type Ending } from "./round.js";
import { checkTerms, decade, expectedOf, recordedExpectation, termsOf, type Rule } from "./rule.js";
import type { Session } from "./session.js";
import { waitFor } from "./watch.js";

/** What a record means under today's rule. */
interface State {
  record: Proven;
  /** Undefined while the request is pending. */
  decision?: Decision;
  /** The decision that lets the call run once it is started, if the rule is met. */
  approval?: Decision | undefined;
  /** Why an approval does not meet the rule, or which value the policy lacks. */
  shortfall?: ProofError | InputError | undefined;
}

/** What one process knows of a request. Its question is known only where the program has made the call. */
export class Tracked {
  /** The hash of the call whose result the program has reported through this handle. */
  #reported = "";
  /** The arguments that the program has given again, because the log does not have them. */
  supplied: Values = {};

  private constructor(
    readonly session: Session,
    public state: State,
    private readonly policy?: Policy,
    private readonly question?: Question,
  ) {}

  static async open(caller: Caller, question: Question, id: string): Promise<Tracked> {
    return Tracked.#asked(caller, await findOrAsk(caller, question, checkId(id)), question);
  }

  static async get(caller: Caller, id: string, policy?: Policy): Promise<Tracked> {
    const record = await load(caller, checkId(id));
    if (!record) throw notFound(id);
    return Tracked.of(caller, record, policy);
  }

  static async of(caller: Caller, record: Proven, policy?: Policy): Promise<Tracked> {
    return new Tracked(caller.session, await judge(caller, record, policy), policy);
  }

  static async #asked(caller: Caller, record: Proven, question: Question): Promise<Tracked> {
    return new Tracked(caller.session, await judge(caller, record, question.rule), question.rule, question);
  }

  get fields(): Fields {
    return this.state.record.fields;
  }

  /** Whether the request was asked under another rule than the question's. */
  get hasOtherTerms(): boolean {
    const { fields, question } = this;
    if (!question) return false;
    return fields.terms_sha256 !== question.termsSha256 || canonical(fields.require) !== canonical(question.require);
  }

  /** Whether the request is decided, and no process can run its call. */
  get isRefused(): boolean {
    const [{ status, result }, { decision, approval, shortfall }] = [this.fields, this.state];
    const unaccepted = status === "emergency" && !approval && !result && !shortfall;
    return unaccepted || decision?.lapsed !== undefined || (status !== "pending" && !permits(this.fields));
  }

  /** Follows the request when the same call is asked again, but not to another call, which its holder has not seen. */
  async #adopt(caller: Caller, record: Proven): Promise<void> {
    const { id, key, subject } = record.fields;
    if (key !== this.fields.key || contentOf(record) !== contentOf(this.state.record)) {
      const message = `the request ${JSON.stringify(id)} has been asked again with another call`;
      throw new RefusedError("other_call", message, "get it again with getRequest", { id, subject });
    }
    this.state = await judge(caller, record, this.policy, this.supplied);
  }

  /** Takes only values that the approvers would see exactly as they see those of the call. */
  async supply(caller: Caller, given: object): Promise<void> {
    const [{ settings, converter }, { call }, { id }] = [this.session, this.state.record, this.fields];
    const [shown, values, secrets] = [ownArguments(call.arguments), copy({ ...given }), new Array<string>()];
    const marked = hiddenLike(shown, values, secrets);
    const described = await describe(settings, call.tool, marked, { server: call.server, converter, secrets });
    const seen = ownArguments(described.arguments);
    for (const argument of Object.keys(values)) {
      const isKnown = Object.hasOwn(shown, argument) && Object.hasOwn(seen, argument);
      if (isKnown && canonical(seen[argument]) === canonical(shown[argument])) continue;
      const message = `the request ${JSON.stringify(id)} was not made with this value for ${JSON.stringify(argument)}`;
      const fix = "supply the value that it was made with; for another, or after a key rotation, use askAgain";
      throw new RefusedError("other_call", message, fix, { id, argument });
    }
    this.supplied = { ...this.supplied, ...values };
    await this.#adopt(caller, this.state.record);
  }

  async refresh(caller: Caller): Promise<void> {
    const record = await load(caller, this.fields.id, this.state.record);
    if (!record) throw notFound(this.fields.id);
    await this.#adopt(caller, record);
  }

  /** Throws PendingError after `waitMs`. With `release`, a new standing approval can decide the request. */
  async wait(caller: Caller, waitMs: number, release = true): Promise<Decision> {
    const deadline = performance.now() + waitMs;
    // It waits again if another process asks again.
    while (!this.state.decision) {
      const { subject, id } = this.fields;
      const look = async () => {
        if (release) await this.#release(caller);
        await this.refresh(caller);
        return this.state.decision || this.fields.subject !== subject ? true : undefined;
      };
      const topics = topicsOf(subject, release && Boolean(this.question?.releasable));
      if (!(await waitFor(caller, topics, look, deadline - performance.now()))) throw undecided(subject, id);
    }
    return this.state.decision;
  }

  async #release(caller: Caller): Promise<void> {
    const { question } = this;
    if (!question || this.fields.earlier.length || this.hasOtherTerms || !(await question.isCovered(caller))) return;
    try {
      await caller.act("gate.use", {
        ...question.use(caller, this.state.record.call),
        instead_of: this.fields.subject,
      });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      question.releasable = error.code !== "not_releasable";
    }
  }

  /** Returns a decision that is approved if this caller, and no other, may now run the call. */
  async start(caller: Caller, retryAfterMs?: number): Promise<Decision> {
    const [{ decision, approval }, { subject, id, result, require }] = [this.state, this.fields];
    if (!decision) throw undecided(subject, id);
    if (!approval || (result && retryAfterMs === undefined)) return { ...decision, approved: false };
    const retry = retryAfterMs === undefined ? {} : { retry_after_ms: Math.ceil(Math.min(retryAfterMs, decade)) };
    let started: Fields;
    try {
      started = await this.#change(caller, "gate.start", retry);
    } catch (error) {
      const [lapsed, { record }] = [lapseIn(error), this.state];
      if (lapsed) this.state = { record, decision: afterLapse(this.state.decision ?? decision, lapsed) };
      else if (!attestedRecord(error, "already_started", "not_approved")) throw error;
      return { ...(this.state.decision ?? decision), approved: false };
    }
    // The attested record has other terms than a node has said.
    if (this.state.shortfall) return { ...decision, approved: false };
    if (require.keys && retryAfterMs === undefined) spend(approval.call.id);
    return { ...approval, startedMs: started.started_ms };
  }

  async run<R>(caller: Caller, work: () => R, retryAfterMs?: number): Promise<Awaited<R>> {
    if (!this.state.decision?.approved) await this.refresh(caller);
    const decision = await this.start(caller, retryAfterMs);
    if (!decision.approved) throw this.#refusal(decision);
    let value: Awaited<R>;
    try {
      value = await approving(decision, work);
    } catch (error) {
      if (retryAfterMs === undefined) await this.#conclude(decision, "failed");
      throw error;
    }
    await this.#conclude(decision, "ran");
    return value;
  }

  #refusal(decision: Decision): DeliberdError {
    const { shortfall } = this.state;
    if (shortfall instanceof InputError) return shortfall;
    if (!shortfall || decision.result) return notApproved(decision);
    const fix = "ask again under today's rule, or withdraw the request";
    return Object.assign(new NotApprovedError(decision), { message: shortfall.message, fix, cause: shortfall });
  }

  /** Reports the call that has run, although the handle may have followed the request to a later round since. */
  async #conclude(decision: Decision, result: Result): Promise<void> {
    if (this.#reported === (await hashOf(decision.call))) return; // the function knows better
    const caller = new Caller(this.session);
    const fields = await reportRequest(caller, decision, result);
    if (fields?.call_sha256 === this.fields.call_sha256) await this.#accept(caller, fields);
  }

  async finish(caller: Caller, result: Result): Promise<void> {
    const { call_sha256, started_ms } = this.fields;
    const report = reportOf(checkResult(result), started_ms, this.fields.result !== undefined);
    await this.#change(caller, "gate.finish", report);
    this.#reported = call_sha256;
  }

  async withdraw(caller: Caller, reason: string): Promise<void> {
    if (typeof reason !== "string")
      throw new InputError("malformed", "the reason is not a string", "give a sentence for the approvers");
    await this.#change(caller, "gate.withdraw", reason ? { reason } : {});
  }

  /** Sends an action about the request. Its response, or its proven refusal, has the new record. */
  async #change(caller: Caller, kind: string, more: object): Promise<Fields> {
    const { id, call_sha256 } = this.fields;
    const { result } = await caller.act(kind, { id, call_sha256, ...more }).catch(async (error: unknown) => {
      const codes = ["already_started", "already_reported", "not_approved", ...Object.keys(lapses)];
      const fields = attestedRecord(error, ...codes);
      if (fields) await this.#accept(caller, fields);
      throw error;
    });
    const fields = readFields(result);
    await this.#accept(caller, fields);
    return fields;
  }

  async #accept(caller: Caller, attested: Fields): Promise<void> {
    await this.#adopt(caller, await prove(caller, attested, { known: this.state.record, attested: true }));
  }

  /** Of several processes that ask again at once for the same call, one opens the round, and all get it. */
  async askAgain(caller: Caller, question: Question): Promise<Tracked> {
    const isSame = ({ fields }: Proven) => fields.call_sha256 === this.fields.call_sha256;
    let record = await this.#replace(caller, question);
    if (isSame(record) && record.fields.result === "not_run") {
      await this.#adopt(caller, record); // a worker has finished it meanwhile, which changes only its history
      record = await this.#replace(caller, question);
    }
    if (isSame(record)) {
      await this.#adopt(caller, record);
      const { id, result = "none" } = record.fields;
      const message = `the request ${JSON.stringify(id)} has changed meanwhile; its result is now: ${result}`;
      throw new RefusedError("already_exists", message, "check its result before you ask again", { id });
    }
    checkSameCall(question, record);
    return Tracked.#asked(caller, record, question);
  }

  async #replace(caller: Caller, question: Question): Promise<Proven> {
    if (isUnused(this.fields)) await question.checkApprovers(caller); // before the withdrawal, which cannot be undone
    try {
      if (isUnused(this.fields)) await this.withdraw(caller, "it is asked again");
    } catch (error) {
      const fields = attestedRecord(error, "other_call");
      if (!fields) throw error;
      return prove(caller, fields, { attested: true });
    }
    const { id, status } = this.fields;
    return ask(caller, question, id, historyOf(this.fields)).catch((error: unknown) => {
      const note = `the request ${JSON.stringify(id)} is now withdrawn, and askAgain continues it`;
      if (status === "withdrawn" && error instanceof DeliberdError) error.message = `${note}: ${error.message}`;
      throw error;
    });
  }

  /** The question for `askAgain`: this call or one with other arguments, under the rule with these changes. */
  async correct(args: object | undefined, changes: Rule): Promise<Question> {
    const [{ session, policy, supplied }, { call, fields }] = [this, this.state.record];
    const [me, thread] = [session.settings.id, call.arguments.$thread as string | undefined];
    const own = { tool: call.tool, arguments: args as Values, thread };
    const rule = amended(args && policy ? ruleFor(policy, own, me) : recordedRule(policy, call, supplied, me), changes);
    rule.server ??= call.server;
    if (args) {
      // A worker's rule need not name the secrets of the call, and they must not be published.
      const values = copy(args);
      const draft = await describeCall(session, call.tool, values, rule, thread);
      const hidden = hiddenNames(ownArguments(call.arguments), ownArguments(draft.arguments));
      rule.secrets = [...(rule.secrets ?? []), ...hidden];
      const corrected = await describeCall(session, call.tool, values, rule, thread);
      return Question.create(session, withNamesOf(call.arguments, corrected), rule);
    }
    // The key also covers what the approvers do not see.
    const key = rule.server === call.server ? fields.key : undefined;
    const described = { tool: call.tool, arguments: withoutHistory(call.arguments), unseen: "", key };
    return Question.create(session, described, rule);
  }
}

async function judge({ me }: Caller, record: Proven, policy?: Policy, supplied: Values = {}): Promise<State> {
  const { fields, ending } = record;
  if (!ending) return { record };
  const isOpen = permits(fields) && !fields.finished;
  const { approval, shortfall } = isOpen ? await check(me, record, ending, supplied, policy) : {};
  const outcome = isOverridden(fields) ? (fields.status as Decision["outcome"]) : ending.outcome;
  const { id, result, lapsed, started_ms: startedMs } = fields;
  const now = { approved: approval !== undefined && isUnused(fields), outcome, id, result, lapsed, startedMs };
  return { record, decision: { ...(approval ?? (await decisionOf(ending))), ...now }, approval, shortfall };
}

/** Checks an approval against today's rule, whether or not the call has been started. */
async function check(
  me: string,
  record: Proven,
  ending: Ending,
  supplied: Values,
  policy?: Policy,
): Promise<Pick<State, "approval" | "shortfall">> {
  const { id, require, call_sha256: callSha256 } = record.fields;
  try {
    const rule = recordedRule(policy, record.call, supplied, me);
    const expected = rule ? expectedOf(rule, termsOf(rule, me)) : recordedExpectation(require);
    const decision = await decisionOf(ending, { ...expected, callSha256 });
    if (decision.approved && rule) {
      const [terms, { timeoutMs = null, startWithinMs }] = [termsOf(rule, me), { ...ending.terms }];
      const asked = await proposalHash({ ...terms, timeoutMs, ...(startWithinMs && { startWithinMs }) });
      checkTerms(terms, ending.terms, asked === record.fields.terms_sha256);
    }
    return decision.approved ? { approval: { ...decision, id } } : {};
  } catch (error) {
    if (error instanceof ProofError) return { shortfall: error };
    if (error instanceof InputError && error.code === "missing_value") return { shortfall: error };
    throw error;
  }
}

/** Changes that say who decides are a whole rule, except that secrets stay hidden. */
function amended(rule: Rule | null, changes: Rule): Rule {
  if (changes.approvers || changes.domain) return { secrets: rule?.secrets, ...changes };
  if (rule) return { ...rule, ...changes };
  throw new InputError(
    "bad_rule",
    "asking again needs a rule",
    "give approvers or a domain, or get the request with its policy",
  );
}

const contentOf = ({ call }: Proven) => canonical([call.server, call.tool, withoutHistory(call.arguments)]);

/** A reporter must not record not_run for a start that it does not know of, such as another worker's retry. */
function reportOf(result: Result, started_ms: number, started: boolean): object {
  const seen = started_ms ? { started_ms } : !started && { unstarted: true };
  return { result, ...(result === "not_run" && seen) };
}

/** Finishes the request of a decision. A failure is only logged, because the program must still get its call's outcome. */
export async function reportRequest(
  caller: Caller,
  { id, call, approved, startedMs, result: earlier }: Decision,
  result: Result,
): Promise<Fields | undefined> {
  const report = reportOf(result, startedMs, approved || earlier !== undefined);
  const body = { id, call_sha256: await hashOf(call), ...report };
  try {
    return readFields((await caller.act("gate.finish", body)).result);
  } catch (error) {
    if (!(error instanceof DeliberdError)) throw error;
    const lost = `the result of the request ${JSON.stringify(id)} is ${result}, but the cluster has not recorded that`;
    console.warn(`deliberd: ${lost}: ${error.message}`);
    return undefined;
  }
}
