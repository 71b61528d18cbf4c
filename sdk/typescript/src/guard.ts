// Puts an approval in front of a function. See docs/reference/sdk-calls.md.
import { lenientId, obtain, type AttemptOptions } from "./approval.js";
import { Snapshot, type Call, type ShowOptions } from "./arguments.js";
import { isNative, sourceOf } from "./classes.js";
import { hashOf } from "./canonical.js";
import { copy } from "./copy.js";
import type { Decision } from "./decision.js";
import { InputError, PendingError } from "./errors.js";
import { instanceOf, warnOfInstance } from "./instances.js";
import { apart, checkRepeatable, earlier, forget, leave, type Asked } from "./pending.js";
import { checked, ruleFor, type Policy } from "./policy.js";
import type { Rule } from "./rule.js";
import { maxAsks, runApproved, type Question } from "./running.js";
import type { Session } from "./session.js";
import { talliesOf } from "./tallies.js";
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
  const instance = register(session, tool, run, named);
  const unnamed = named ? [] : [`function ${instanceOf(run)}`]; // also the first of its name, which has no $function
  const usesThis = !isBound(run) && (isNative(run) || /\b(this|super|eval)\b/.test(sourceOf(run)));

  async function guarded(this: unknown, args: A, attempt: AttemptOptions = {}): Promise<Awaited<R>> {
    const receiver = named ? options.receiver : usesThis ? this : undefined;
    const bare: Call<A> = { tool, arguments: copy(args), receiver };
    const withoutCounters = (attempt.id ?? attempt.callId ?? options.id) !== undefined;
    const read = () => {
      const context = options.context?.(bare);
      const around = { function: instance(), receiver, tallies: talliesOf(run, receiver), withoutCounters, context };
      const chosen = { chosenReceiver: named, chosenContext: true };
      return new Snapshot(tool, bare.arguments, { converter: session.converter, exact: true, ...around, ...chosen });
    };
    const ask = (): Question | null => {
      const call = { ...bare, context: options.context?.(bare) };
      const found = ruleFor(policy, call, session.settings.id);
      if (!found) return null;
      const id = attempt.id ?? idOf(call, options);
      const settings = { ...attempt, id, waitMs: attempt.waitMs ?? waitMs };
      return { read, decide: (snapshot) => decide(session, snapshot, unnamed, found, settings) };
    };
    // An id names one call, so a changed call cannot be asked for under it.
    const asks = attempt.id !== undefined || options.id ? 1 : maxAsks;
    return runApproved(session, ask, asks, () => run.call(receiver, bare.arguments));
  }
  // An object that holds the wrapper, as a class field does, can still be described.
  return Object.assign(guarded, {
    [describeAs]: () => ({ tool, function: instance() ?? null, receiver: options.receiver ?? null }),
  });
}

async function decide(
  session: Session,
  snapshot: Snapshot,
  unnamed: string[],
  rule: Rule,
  attempt: AttemptOptions,
): Promise<Decision> {
  const [{ waitMs, signal }, callId] = [attempt, attempt.callId ?? undefined];
  if (attempt.id !== undefined && callId !== undefined)
    throw new InputError("malformed", "a call has both id and callId", "give only id");
  const server = rule.server ?? session.settings.id;
  const fresh = await askedOf(session, snapshot, unnamed, { server, secrets: rule.secrets }, [attempt.id, callId]);
  const known = earlier(fresh);
  const asked = known ?? (await apart(fresh));
  if (!known && waitMs !== undefined) await checkRepeatable(asked);
  const id = callId === undefined ? attempt.id : await lenientId(callId, asked.described, server);
  try {
    const decision = await obtain(session, asked.described, rule, { id, lenient: callId !== undefined, waitMs, signal });
    forget(asked);
    return decision;
  } catch (error) {
    if (error instanceof PendingError) leave(asked);
    throw error;
  }
}

async function askedOf(
  { settings }: Session,
  snapshot: Snapshot,
  unnamed: string[],
  show: ShowOptions,
  ids: unknown[],
): Promise<Asked> {
  const { hash, instances: held } = await snapshot.outline();
  const instances = [...unnamed, ...held];
  const described = await snapshot.describe(settings, show);
  const outline = await hashOf(JSON.stringify([settings.cluster, settings.id, described.tool, show, ids, hash]));
  const key = await hashOf([outline, instances, described.arguments.$function ?? null]);
  // The owner of tallies is described by its content, so an equal object can continue its request.
  const needed = instances.filter((name) => !name.startsWith("receiver "));
  const place = snapshot.owner && (await hashOf(JSON.stringify([outline, described, snapshot.owner])));
  return { described, key, outline, instances: needed, place, since: Date.now() };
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

const isBound = (run: (args: never) => unknown) => isNative(run) && run.name.startsWith("bound ");

/** The functions that this process has guarded under one name. */
interface Namesakes {
  /** The instance of the only one, or null if there are several. */
  only: string | null;
  /** The instance of the one that goes by the name alone. */
  plain?: string;
}

const namesakes = new Map<string, Namesakes>();
/** The instance of the first function with each name and source. */
const sources = new Map<string, string>();

/** Where a receiver stands for all that functions have captured or bound, only their code tells them apart. */
function instanceOfCode(run: (args: never) => unknown): string {
  const code = `${run.name} ${sourceOf(run)}`;
  const instance = sources.get(code) ?? instanceOf(run);
  sources.set(code, instance);
  return instance;
}

/**
 * What a function has captured or bound cannot be read. A tool's name therefore stands only for a function that was the
 * only one with that name at its first call, and is not bound. The result returns `$function` for any other.
 */
function register(
  session: Session,
  tool: string,
  run: (args: never) => unknown,
  named: boolean,
): () => string | undefined {
  const name = JSON.stringify([session.settings.cluster, session.settings.id, tool, named]);
  const instance = named ? instanceOfCode(run) : instanceOf(run);
  const known = namesakes.get(name) ?? { only: instance };
  if (known.only !== instance) known.only = null;
  namesakes.set(name, known);
  return () => {
    if (known.only === instance && (named || !isBound(run))) known.plain = instance;
    if (known.plain === instance) return undefined;
    const advice = named ? "give each function its own tool name" : "to name it, give guard the option receiver";
    warnOfInstance(`${known.only ? "the bound function" : "one of several functions"} of the tool ${tool}`, advice);
    return `function ${instance}`;
  };
}
