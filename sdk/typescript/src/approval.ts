// Obtains the decision on a call, for `approve`, `guard` and the adapter. See docs/reference/sdk-requests.md.
import { binding, type Described } from "./arguments.js";
import { Caller } from "./caller.js";
import { hashOf } from "./canonical.js";
import { checkResult, type Decision, type Result } from "./decision.js";
import { InputError } from "./errors.js";
import { Attempt, tell } from "./hold.js";
import { timeOf } from "./once.js";
import { describeCall, keyOf, Question } from "./question.js";
import { isOverridden, isUnused } from "./record.js";
import { reportRequest, Tracked } from "./request.js";
import { milliseconds, type Rule } from "./rule.js";
import type { Session } from "./session.js";

export interface AttemptOptions {
  /** An idempotency key: a repeat returns the earlier decision, and another call under this id is refused. */
  id?: string;
  /** Like `id`, but any string, which different calls may share. Once used, it asks again after the timeout. */
  callId?: string;
  /** After this time the attempt throws PendingError, and the request stays open. */
  waitMs?: number;
  /** Aborting leaves the request open. */
  signal?: AbortSignal | undefined;
}

export type ApproveOptions = Rule & AttemptOptions;

export interface ObtainOptions extends Omit<AttemptOptions, "callId"> {
  /** For an id from `lenientId`: the call is asked again if its rule has changed. */
  lenient?: boolean;
  /** A used id asks again after the rule's timeout. An adapter never sets this, because frameworks replay old calls. */
  renew?: boolean;
  /** For a call with an id. With false, nothing is started, and the decision permits nothing. */
  consume?: boolean;
}

export async function approve(
  session: Session,
  tool: string,
  args: object,
  options: ApproveOptions,
): Promise<Decision> {
  const { id, callId, waitMs, signal, ...rule } = options;
  const lenient = callId !== undefined && callId !== null;
  if (lenient && id !== undefined) throw new InputError("malformed", "a call has both id and callId", "give only id");
  const shown = await describeCall(session, tool, args, rule);
  const described = id === undefined ? await binding(shown, shown.state) : shown;
  const named = lenient ? await lenientId(callId, described, rule.server ?? session.settings.id) : id;
  return obtain(session, described, rule, { id: named, lenient, renew: lenient, waitMs, signal });
}

/** Asks for the approval of a call, waits for the decision, and starts the call if it is approved. */
export async function obtain(
  session: Session,
  described: Described,
  rule: Rule,
  options: ObtainOptions = {},
): Promise<Decision> {
  const { id, lenient = false, renew = false, consume = true } = options;
  const [caller, waitMs] = [new Caller(session, options.signal), milliseconds("waitMs", options.waitMs ?? Infinity)];
  const question = await Question.create(session, described, rule);
  if (id === undefined) return (await Attempt.create(caller, question)).decide(waitMs);
  let request = await Tracked.open(caller, question, id);
  if (renew && hasExpired(request, question.terms.timeoutMs)) request = await request.askAgain(caller, question);
  let decision = await request.wait(caller, waitMs, consume);
  if (lenient && isOutdated(request)) {
    request = await request.askAgain(caller, question);
    decision = await request.wait(caller, waitMs, consume);
  }
  if (request.state.shortfall && !request.fields.result) throw request.state.shortfall;
  return consume ? request.start(caller) : decision;
}

/**
 * Whether a repeat is a new call. The time counts from the asking, so that slow approvers shift no schedule.
 * After a timeout or a late start it counts again, so that a retry still learns how the call has ended.
 */
export function hasExpired({ fields, isRefused, state: { decision } }: Tracked, timeoutMs: number): boolean {
  if (!decision || (isUnused(fields) && !isRefused)) return false;
  const [deadline, ended] = [timeOf(decision.call.id) + timeoutMs, fields.started_ms || decision.decidedMs];
  const isLate = ended >= deadline || fields.status === "timed-out";
  return Date.now() >= (isLate ? ended + timeoutMs : deadline);
}

/** Whether only an earlier rule keeps the call from running. A withdrawn or voided call stays that. */
function isOutdated(request: Tracked): boolean {
  const { fields } = request;
  if (!request.hasOtherTerms || isOverridden(fields) || (fields.result ?? "not_run") !== "not_run") return false;
  return request.isRefused || request.state.shortfall !== undefined;
}

/** The request id for a call id, which can be any string, and which different calls may share. */
export async function lenientId(callId: string, described: Described, server: string): Promise<string> {
  const readable = [...String(callId)]
    .slice(0, 160)
    .join("")
    .replace(/\p{Cc}/gu, "?");
  const hash = await hashOf([callId, await keyOf(described, server)]);
  return `${readable}#${hash.slice(0, 26)}`;
}

/** Records how a call has ended. It throws nothing for a report that is lost. */
export async function report(session: Session, decision: Decision, result: Result): Promise<void> {
  const { id, call, outcome, subject } = decision;
  checkResult(result);
  if (id && id !== call.id) await reportRequest(new Caller(session), decision, result);
  else if (outcome !== "standing") await tell(session, "gate.report", { subject, result }); // it belongs to the first call
}
