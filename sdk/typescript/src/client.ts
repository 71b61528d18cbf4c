import { approve, report, type ApproveOptions } from "./approval.js";
import type { Converter } from "./arguments.js";
import { Caller } from "./caller.js";
import { checkPolicy, Queue, type DecidedOptions, type PolicyOptions } from "./decided.js";
import type { Decision, Result } from "./decision.js";
import { follow, type EventOptions } from "./events.js";
import { guard, type Guarded, type GuardOptions, type GuardPolicy } from "./guard.js";
import { checkOptions, Handle, type Abortable } from "./handle.js";
import { requests, type InboxOptions, type Request } from "./inbox.js";
import type { Action } from "./keys.js";
import { Methods } from "./methods.js";
import type { TypedEvent, Verified } from "./proof.js";
import { describeCall, Question } from "./question.js";
import { Tracked } from "./request.js";
import type { Rule } from "./rule.js";
import { Session, type Answer, type CallOptions } from "./session.js";
import { findSettings, type Sources } from "./settings.js";
import { describeAs } from "./values.js";

export interface ClientOptions extends Sources, Omit<CallOptions, "signal"> {
  /** Replaces the global fetch, for example to use a proxy. */
  fetch?: typeof fetch;
  /** Returns what the approvers see in place of an argument's value, or undefined. */
  converter?: Converter;
}

export interface RequestOptions extends Rule, Abortable {
  /** An idempotency key: one line of 1 to 200 characters. */
  id: string;
}

/** A client of one cluster. Each method of the API is a property, such as `client.agora.vote`. */
export class Client extends Methods {
  /** The principal that acts. */
  readonly id: string;
  readonly nodes: readonly string[];

  constructor({ patienceMs = 30_000, verify = true, fetch = globalThis.fetch, converter, ...sources }: ClientOptions = {}) {
    const settings = findSettings(sources);
    super(new Session(settings, { patienceMs, verify, fetch: (...request) => fetch(...request) }, converter));
    [this.id, this.nodes] = [settings.id, settings.nodes];
  }

  /** What the approvers see of a client that a receiver or a context holds. */
  [describeAs](): string {
    return this.id;
  }

  /**
   * Asks for the approval of a tool call, and waits for the verified decision. Run the tool only if its `approved` is true.
   * The same call continues an open request, also from another process, and only one attempt gets its approval.
   */
  async approve(tool: string, args: object, options: ApproveOptions): Promise<Decision> {
    return approve(this.session, tool, args, options);
  }

  /**
   * Asks for the approval of a tool call, and returns without waiting. A repeat writes nothing, and returns the earlier
   * request. Throws RefusedError if the id is that of another call.
   */
  async request(tool: string, args: object, { id, signal, ...rule }: RequestOptions): Promise<Handle> {
    const question = await Question.create(this.session, await describeCall(this.session, tool, args, rule), rule);
    return new Handle(await Tracked.open(new Caller(this.session, signal), question, id));
  }

  /** Reads and verifies a request of this identity, from any process. Throws RefusedError if there is none. */
  async getRequest(id: string, options: PolicyOptions = {}): Promise<Handle> {
    const { policy, signal } = checkOptions(options, "policy");
    return new Handle(await Tracked.get(new Caller(this.session, signal), id, checkPolicy(this.session, policy)));
  }

  /**
   * Yields each request for these tools that is decided and not finished, at least once. It finishes one that cannot
   * run when the loop moves on.
   */
  decided(tools: string | readonly string[], options: DecidedOptions = {}): AsyncGenerator<Handle> {
    return new Queue(this.session, tools, options).handles();
  }

  /**
   * Wraps a function of one object: each call runs only after its approval, and otherwise throws DeliberdError.
   * The rule may be a function of the call, which returns null for a call that needs no approval.
   */
  guard<A extends object, R>(tool: string, run: (args: A) => R, rule: GuardPolicy<A>, options: GuardOptions<A> = {}): Guarded<A, R> {
    return guard(this.session, tool, run, rule, options);
  }

  /** Records how the call has ended, for the approvers and for a repeat. A report that is lost throws nothing. */
  report(decision: Decision, result: Result): Promise<void> {
    return report(this.session, decision, result);
  }

  /** Yields each pending request, and again when it changes. */
  inbox(options: InboxOptions = {}): AsyncGenerator<Request> {
    return requests(this.session, options);
  }

  /** Yields the events of the decision log. It resumes at any node. */
  events(options: EventOptions = {}): AsyncGenerator<TypedEvent> {
    return follow(this.session, options) as AsyncGenerator<TypedEvent>;
  }

  /** Gets the proof of an event, and verifies it. */
  prove(index: number, options?: CallOptions): Promise<Verified> {
    return this.session.prove({ leaf: index }, options);
  }

  /** Runs any query by its name. For a list, it returns one page. */
  query<T = unknown>(method: string, params: object = {}, options?: CallOptions): Promise<T> {
    return this.session.query(method, params, options);
  }

  /** Signs any action by its kind, for `submit`. */
  sign(kind: string, body: object, actionId?: string): Promise<Action> {
    return this.session.sign(kind, body, actionId);
  }

  /** Sends a signed action: one from `sign`, or the `action` of an error. */
  submit<T = unknown>(action: Action, options?: CallOptions): Promise<Answer<T>> {
    return this.session.submit(action, options);
  }
}
