// Puts an approval in front of a function. See docs/reference/sdk-calls.md.
import type { AttemptOptions } from "./approval.js";
import { binding, hashOfStates, Snapshot, type Call, type Described, type Variant } from "./arguments.js";
import { Owner } from "./attempts.js";
import { hashOf } from "./canonical.js";
import { copy } from "./copy.js";
import type { Decision } from "./decision.js";
import { InputError, PendingError } from "./errors.js";
import { GuardedFunction } from "./functions.js";
import { GuardRequest } from "./guard-request.js";
import { warnUnbound } from "./instances.js";
import { timeOf } from "./once.js";
import { outputsOf } from "./outputs.js";
import { checked, ruleFor, type Policy } from "./policy.js";
import { termsOf, type Rule } from "./rule.js";
import { maxAsks, runApproved, type Question } from "./running.js";
import type { Session } from "./session.js";
import { describeAs } from "./values.js";

export interface GuardOptions<A = Record<string, unknown>> {
  /** Returns the id of the call's request, which is an idempotency key. */
  id?: (call: Call<A>) => string;
  /** Returns what else decides what the call does, such as the customer. The approvers see it. */
  context?: (call: Call<A>) => unknown;
  /** What the function acts on: its `this`, or a value that stands for all that it has bound or captured. */
  receiver?: unknown;
  /** After this time a call throws PendingError, and its request stays open. */
  waitMs?: number;
}

export type GuardPolicy<A> = (Rule & Pick<AttemptOptions, "waitMs">) | Exclude<Policy<A>, Rule>;

export type Guarded<A, R> = (args: A, options?: AttemptOptions) => Promise<Awaited<R>>;

export function guard<A extends object, R>(
  session: Session,
  tool: string,
  run: (args: A) => R,
  given: GuardPolicy<A>,
  options: GuardOptions<A>,
): Guarded<A, R> {
  // A mistake shows when the function is wrapped.
  checkOptions(run, options);
  const { waitMs = options.waitMs, ...rule } = typeof given === "function" ? {} : { ...given };
  const policy = typeof given === "function" ? given : checked(rule, session.settings.id);
  const named = options.receiver !== undefined;
  const fn = new GuardedFunction(tool, run);

  async function guarded(this: unknown, args: A, attempt: AttemptOptions = {}): Promise<Awaited<R>> {
    const receiver = named ? options.receiver : fn.usesThis ? this : undefined;
    const bare: Call<A> = { tool, arguments: copy(args), receiver };
    const lasting = (attempt.callId ?? undefined) !== undefined;
    const outputs = receiver && (named || lasting) ? outputsOf(run, receiver) : [];
    const reading = { converter: session.converter, exact: true, outputs, lasting };
    const self = named ? { receiver } : { self: receiver };
    const read = () => new Snapshot(tool, bare.arguments, { ...reading, context: options.context?.(bare), ...self });
    const ask = (): Question | null => {
      const call = { ...bare, context: options.context?.(bare) };
      const found = ruleFor(policy, call, session.settings.id);
      if (!found) return null;
      const id = attempt.id ?? idOf(call, options);
      const settings = { ...attempt, id, waitMs: attempt.waitMs ?? waitMs };
      return { read, decide: (snapshot) => decide(session, { fn, snapshot }, found, settings) };
    };
    // An id names one call, so a changed call cannot be asked for under it.
    const asks = attempt.id !== undefined || options.id ? 1 : maxAsks;
    return runApproved(session, ask, asks, () => run.call(receiver, bare.arguments));
  }
  // An object that holds the wrapper, as a class field does, can still be described.
  return Object.assign(guarded, {
    [describeAs]: () => ({ tool, function: null, receiver: options.receiver ?? null }),
  });
}

interface Invocation {
  fn: GuardedFunction;
  snapshot: Snapshot;
}

async function decide(session: Session, made: Invocation, rule: Rule, attempt: AttemptOptions): Promise<Decision> {
  const [{ settings }, { fn, snapshot }, callId] = [session, made, attempt.callId ?? undefined];
  if (attempt.id !== undefined && callId !== undefined)
    throw new InputError("malformed", "a call has both id and callId", "give only id");
  const owner = new Owner(snapshot.isNamed ? 0 : fn.moment, snapshot.unnamed);
  const [show, began] = [{ server: rule.server ?? settings.id, secrets: rule.secrets }, Date.now()];
  const request = new GuardRequest(session, rule, attempt);
  const form = async (variant: Variant = {}) =>
    withFunction(await snapshot.describe(settings, { ...show, ...variant }), made, variant);
  const shown = await form();
  const warn = () => {
    if (snapshot.isNamed) return;
    warnUnbound(shown.tool, "what its function has captured or bound", "give guard the option context or receiver");
  };
  if (fn.isOneOfMany) warn();
  if (attempt.id !== undefined) return request.withId(form, fn.name, attempt.id);

  const { timeoutMs } = termsOf(rule, settings.id);
  const identity = [settings.cluster, settings.id, show, shown.tool, shown.arguments, shown.unseen, fn.code, callId];
  const states = owner.states(await hashOf(JSON.stringify(identity)), timeoutMs);
  owner.isWaiting = callId === undefined && attempt.waitMs !== 0;
  const warnIfContinued = (ulid: string) => !owner.isRepeat && timeOf(ulid.slice(-26)) < began && warn();
  try {
    const state = await hashOfStates(settings, shown.tool, states);
    let decision: Decision;
    if (callId === undefined) {
      decision = await request.withoutId(await binding(shown, state), fn.code);
      owner.forget();
    } else {
      decision = await request.withCallId(async (variant) => binding(await form(variant), state), fn.code, callId);
    }
    warnIfContinued(decision.call.id);
    return decision;
  } catch (error) {
    if (error instanceof PendingError) warnIfContinued(String(error.details.subject));
    throw error;
  } finally {
    owner.isWaiting = false;
  }
}

/** A standing approval outlasts a change of the function's code, unless the tool stands for several functions. */
async function withFunction(call: Described, { fn, snapshot }: Invocation, variant: Variant): Promise<Described> {
  const state = fn.sharesToolWithOtherCode ? await hashOf([call.state ?? "", fn.code]) : call.state;
  const isAbridged = snapshot.isAbridged && !variant.beforeOutputs;
  return { ...call, state, arguments: { ...call.arguments, ...(isAbridged && { $function: fn.name }) } };
}

/** A call whose id is missing by mistake must not run without the protection of one. */
function idOf<A>(call: Call<A>, options: GuardOptions<A>): string | undefined {
  const id: unknown = options.id?.(call);
  if (!options.id || typeof id === "string") return id as string | undefined;
  throw new InputError(
    "bad_rule",
    `the id function of ${call.tool} has not returned an id`,
    "return a string, without a promise",
  );
}

function checkOptions(run: unknown, options: object): void {
  const fix =
    "call guard(tool, function, rule, { id, context, receiver, waitMs }), where id and context are functions of the call";
  if (typeof run !== "function") throw new InputError("bad_rule", "only a function can be guarded", fix);
  for (const [name, value] of Object.entries(options)) {
    const isValid = ["id", "context"].includes(name)
      ? typeof value === "function"
      : ["receiver", "waitMs"].includes(name);
    if (!isValid && value !== undefined)
      throw new InputError("bad_rule", `the option ${name} of guard is unknown, or has the wrong type`, fix);
  }
}
