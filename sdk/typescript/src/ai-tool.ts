// The calls of one guarded tool of the Vercel AI SDK.
import type { ModelMessage, ToolApprovalStatus } from "ai";
import { noteOf, reasonWith, resumedRequest } from "./ai-history.js";
import { CallRequest } from "./ai-request.js";
import { binding, Snapshot, type Call } from "./arguments.js";
import { random, sha256, toHex, utf8 } from "./bytes.js";
import { Caller } from "./caller.js";
import { copy } from "./copy.js";
import type { Decision } from "./decision.js";
import { InputError, PendingError } from "./errors.js";
import { warnUnbound } from "./instances.js";
import { ruleFor, type Policy } from "./policy.js";
import type { Rule } from "./rule.js";
import { maxAsks, runApproved } from "./running.js";
import type { Session } from "./session.js";
import { Reader } from "./values.js";

/** The functions get the call with the tool's own context. */
export interface RunOptions {
  /** Returns what decides a call besides its input. The approvers see it, and the approval is bound to it. */
  context?: (call: Call) => unknown;
  /** Names the conversation. The approvers see it, and each handle has it. */
  thread?: string | ((call: Call) => string | undefined);
}

export interface ToolOptions extends RunOptions {
  pause: boolean;
  retryAfterMs: number | undefined;
}

/** What the framework says about a call besides its input. */
interface Invocation {
  toolCallId: string;
  messages: ModelMessage[];
  context: unknown;
  abortSignal?: AbortSignal | undefined;
}

/** The calls of one step that have one call id. Some servers give all of them the same. */
interface Namesakes {
  count: number;
  /** The turns that `look` has chosen, and `run` has not yet used. */
  turns: Promise<string>[];
}

export class GuardedTool {
  /** By the messages of a step, and by call id. */
  readonly #steps = new WeakMap<ModelMessage[], Map<string, Namesakes>>();

  constructor(
    private readonly session: Session,
    private readonly name: string,
    private readonly policy: Policy,
    private readonly options: ToolOptions,
  ) {}

  /** Opens the call's request, and says whether the run has to pause. It starts nothing. */
  async look(input: unknown, invocation: Invocation): Promise<ToolApprovalStatus> {
    const call = this.#call(input, invocation);
    const [rule, turn] = [this.#ruleFor(call), this.#turnOf(call, invocation)];
    this.#namesakes(invocation).turns.push(turn);
    const isResumed = resumedRequest(invocation.messages, invocation.toolCallId) !== undefined;
    const request = await this.#request(call, await turn, invocation);
    try {
      if (rule) await this.#decide(request, this.#read(call), rule, false);
      return "not-applicable";
    } catch (error) {
      if (error instanceof InputError) return "not-applicable"; // `run` tells the model
      // A resumed run cannot pause again. It fails before any tool runs, and its messages stay valid.
      if (!(error instanceof PendingError) || isResumed) throw error;
      const note = { id: request.id, subject: String(error.details.subject), thread: call.thread, turn: await turn };
      return { type: "user-approval", reason: reasonWith(error.message, note) };
    }
  }

  /** The history can say anything, so this itself gets the approval. */
  async run(input: unknown, invocation: Invocation, execute: (input: unknown) => unknown): Promise<unknown> {
    const call = this.#call(input, invocation);
    const turn = this.#namesakes(invocation).turns.shift() ?? this.#turnOf(call, invocation);
    const request = await this.#request(call, await turn, invocation);
    if (resumedRequest(invocation.messages, invocation.toolCallId) && !this.#ruleFor(call)) await request.waive();
    const ask = () => {
      const rule = this.#ruleFor(call);
      return (
        rule && { read: () => this.#read(call), decide: (now: Snapshot) => this.#decide(request, now, rule, true) }
      );
    };
    return runApproved(this.session, ask, this.options.pause ? 1 : maxAsks, () => execute(call.arguments));
  }

  #call(input: unknown, { context }: Invocation): Call {
    const call = { tool: this.name, arguments: copy(input) as Record<string, unknown>, context };
    const { thread: named } = this.options;
    const thread: unknown = typeof named === "function" ? named(call) : named;
    if (thread === undefined || typeof thread === "string") return { ...call, thread };
    throw new InputError(
      "bad_setup",
      `the thread of a call of ${this.name} is not a string`,
      "give its name, without a promise",
    );
  }

  #ruleFor(call: Call): Rule | null {
    return ruleFor(this.policy, call, this.session.settings.id);
  }

  #caller({ abortSignal }: Invocation): Caller {
    return new Caller(this.session, abortSignal);
  }

  #namesakes({ messages, toolCallId }: Invocation): Namesakes {
    const step = this.#steps.get(messages) ?? new Map<string, Namesakes>();
    const namesakes = step.get(toolCallId) ?? { count: 0, turns: [] };
    this.#steps.set(messages, step.set(toolCallId, namesakes));
    return namesakes;
  }

  /**
   * Models reuse call ids, so a request's id also names the model's turn. A paused run has saved it. In a named thread
   * the conversation so far identifies it, so that a replay finds its requests. Any other turn is a new one.
   */
  async #turnOf({ thread }: Call, invocation: Invocation): Promise<string> {
    const request = resumedRequest(invocation.messages, invocation.toolCallId);
    if (request) return noteOf(request)?.turn ?? request.approvalId;
    if (thread === undefined) return toHex(random(13));
    // A system message often has the time.
    const conversation = invocation.messages.filter(({ role }) => role !== "system");
    return digest([conversation, this.#namesakes(invocation).count++]);
  }

  async #request({ thread }: Call, turn: string, invocation: Invocation): Promise<CallRequest> {
    const readable = invocation.toolCallId.replace(/[^ -~]/g, "?").slice(0, 160);
    const id = `${readable}#${await digest([thread, turn, this.name, invocation.toolCallId])}`;
    return new CallRequest(this.#caller(invocation), id, this.options);
  }

  /** A store of messages may reorder the keys of an input, as PostgreSQL's jsonb does. */
  #read(call: Call): Snapshot {
    const context = this.options.context ? this.options.context(call) : this.#ownName(call.context);
    const options = { converter: this.session.converter, exact: true, unordered: true, context, thread: call.thread };
    return new Snapshot(this.name, call.arguments, options);
  }

  /** The framework's context is part of a call only if it has a name of its own. */
  #ownName(context: unknown): unknown {
    if (context === undefined || new Reader(this.session.converter, true).isDescribed(context)) return context;
    warnUnbound(this.name, "its entry in toolsContext", "give Approvals the option context");
    return undefined;
  }

  async #decide(request: CallRequest, snapshot: Snapshot, rule: Rule, start: boolean): Promise<Decision> {
    const { settings } = this.session;
    const described = await snapshot.describe(settings, { server: rule.server ?? settings.id, secrets: rule.secrets });
    return request.decide(await binding(described, described.state), rule, start);
  }
}

/** Gives messages the same digest before and after a store has kept them. */
async function digest(value: unknown): Promise<string> {
  const text = JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") return part.toString();
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return toHex(await sha256(utf8(text))).slice(0, 26);
}
