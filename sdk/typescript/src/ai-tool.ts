// The requests for the calls of one tool of the Vercel AI SDK.
import type { ModelMessage, ToolApprovalRequest, ToolApprovalStatus } from "ai";
import { resumedRequest } from "./ai-history.js";
import { lenientId, obtain } from "./approval.js";
import { Snapshot, type Call, type Described } from "./arguments.js";
import { random, sha256, toHex, utf8 } from "./bytes.js";
import type { Client } from "./client.js";
import { copy } from "./copy.js";
import type { Decision } from "./decision.js";
import { InputError, PendingError } from "./errors.js";
import { ruleFor, type Policy } from "./policy.js";
import type { Rule } from "./rule.js";
import { maxAsks, runApproved } from "./running.js";
import type { Session } from "./session.js";

/** The functions get the call with the tool's own context. */
export interface RunOptions {
  /** Returns what the approvers see, and the approval is bound to, in place of the tool's context. */
  context?: (call: Call) => unknown;
  /** Names the conversation. The approvers see it, and each handle has it. */
  thread?: string | ((call: Call) => string | undefined);
}

/** What the framework says about a call besides its input. */
interface Invocation {
  toolCallId: string;
  messages: ModelMessage[];
  context: unknown;
  abortSignal?: AbortSignal | undefined;
}

/** A call as the cluster is asked about it. */
interface Asked {
  id: string;
  described: Described;
  rule: Rule;
}

/** The hex digits of a turn, with which each request's id starts. */
const turnLength = 24;

const reasonFor = (pending: PendingError, id: string) => `${pending.message}; its id is ${JSON.stringify(id)}`;

/** The framework saves nothing else of ours with a paused run, so the id is in the reason. */
export function requestIdOf({ reason }: ToolApprovalRequest): string | undefined {
  try {
    const quoted = /; its id is ("[\da-f]{24}:.*")$/s.exec(reason ?? "")?.[1];
    return quoted && (JSON.parse(quoted) as string);
  } catch {
    return undefined;
  }
}

const turnOfText = async (text: string) => toHex(await sha256(utf8(text))).slice(0, turnLength);

export class GuardedTool {
  readonly #session: Session;
  /** The turns that `look` has chosen for `run`, by the messages of their step and by call id. */
  readonly #turns = new WeakMap<ModelMessage[], Map<string, string>>();

  constructor(
    private readonly client: Client,
    private readonly name: string,
    private readonly policy: Policy,
    private readonly options: RunOptions & { pause?: boolean },
  ) {
    this.#session = client["session"];
  }

  /** Opens the call's request, and says whether the run has to pause. It starts nothing. */
  async look(input: unknown, invocation: Invocation): Promise<ToolApprovalStatus> {
    const { toolCallId, messages } = invocation;
    const call = this.#call(input, invocation);
    const rule = ruleFor(this.policy, call, this.client.id);
    if (!rule) return "not-applicable";
    const turn = await this.#turnOf(call, invocation);
    this.#turns.set(messages, (this.#turns.get(messages) ?? new Map<string, string>()).set(toolCallId, turn));
    let id = "";
    try {
      const asked = await this.#describe(this.#read(call), rule, `${turn}:${toolCallId}`);
      id = asked.id;
      await this.#decide(asked, invocation, false);
      return "not-applicable";
    } catch (error) {
      if (error instanceof InputError) return "not-applicable"; // `run` tells the model
      // A resumed run cannot pause again. It fails before any tool runs, and its messages stay valid.
      if (!(error instanceof PendingError) || resumedRequest(messages, toolCallId)) throw error;
      return { type: "user-approval", reason: reasonFor(error, id) };
    }
  }

  /** The history can say anything, so this itself gets the approval. */
  async run(input: unknown, invocation: Invocation, execute: (input: unknown) => unknown): Promise<unknown> {
    const call = this.#call(input, invocation);
    const chosen = this.#turns.get(invocation.messages);
    let turn = chosen?.get(invocation.toolCallId);
    chosen?.delete(invocation.toolCallId);
    const decide = async (snapshot: Snapshot, rule: Rule) => {
      turn ??= await this.#turnOf(call, invocation);
      return this.#decide(await this.#describe(snapshot, rule, `${turn}:${invocation.toolCallId}`), invocation, true);
    };
    const ask = () => {
      const rule = ruleFor(this.policy, call, this.client.id);
      return rule && { read: () => this.#read(call), decide: (snapshot: Snapshot) => decide(snapshot, rule) };
    };
    return runApproved(this.#session, ask, this.options.pause ? 1 : maxAsks, () => execute(call.arguments));
  }

  #call(input: unknown, { context }: Invocation): Call {
    const call = { tool: this.name, arguments: copy(input) as Record<string, unknown>, context };
    const { thread: named } = this.options;
    const thread: unknown = typeof named === "function" ? named(call) : named;
    if (thread === undefined || typeof thread === "string") return { ...call, thread };
    throw new InputError("bad_rule", `the thread of a call of ${this.name} is not a string`, "give its name, without a promise");
  }

  /** A store of messages may reorder the keys of an input, as PostgreSQL's jsonb does. */
  #read(call: Call): Snapshot {
    const context = this.options.context ? this.options.context(call) : call.context;
    const options = { converter: this.#session.converter, exact: true, unordered: true, context, thread: call.thread };
    return new Snapshot(this.name, call.arguments, options);
  }

  /**
   * Models reuse call ids, so a request's id also names the model's turn. A paused run has saved it. In a named thread
   * the conversation so far identifies it, so that a replay finds its requests. Any other turn is a new one.
   */
  async #turnOf({ thread }: Call, { messages, toolCallId }: Invocation): Promise<string> {
    const request = resumedRequest(messages, toolCallId);
    if (request) return requestIdOf(request)?.slice(0, turnLength) ?? turnOfText(request.approvalId);
    if (thread === undefined) return toHex(random(turnLength / 2));
    return turnOfText(JSON.stringify([thread, messages.filter(({ role }) => role !== "system")], storable));
  }

  async #describe(snapshot: Snapshot, rule: Rule, callId: string): Promise<Asked> {
    const server = rule.server ?? this.client.id;
    const described = await snapshot.describe(this.#session.settings, { server, secrets: rule.secrets });
    return { id: await lenientId(callId, described, server), described, rule };
  }

  async #decide({ id, described, rule }: Asked, invocation: Invocation, consume: boolean): Promise<Decision> {
    const waitMs = this.options.pause ? 0 : Infinity;
    return obtain(this.#session, described, rule, { id, lenient: true, waitMs, signal: invocation.abortSignal, consume });
  }
}

/** Gives a message the same text before and after a store has kept it. */
function storable(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return value.toString();
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
