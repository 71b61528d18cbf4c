// The handle of a request. See docs/reference/sdk-requests.md.
import { ownArguments } from "./arguments.js";
import { Caller } from "./caller.js";
import { collect } from "./collected.js";
import type { Decision, Result, Status, ToolCall } from "./decision.js";
import { InputError } from "./errors.js";
import { idempotencyKeyOf, type Earlier } from "./record.js";
import type { Tracked } from "./request.js";
import { milliseconds, type Rule } from "./rule.js";

export interface Abortable {
  /** Aborting leaves the request as it is. */
  signal?: AbortSignal | undefined;
}

export interface WaitOptions extends Abortable {
  /** After this time the wait throws PendingError. There is no limit by default. */
  timeoutMs?: number;
}

export interface RunOptions extends Abortable {
  /**
   * A call that was started this long ago and has no result runs again, and an exception leaves the call without a
   * result. Use it only if the function is idempotent for the handle's id.
   */
  retryAfterMs?: number;
}

/** A request as it was last read. Its methods update it. */
export class Handle {
  readonly #request: Tracked;

  /** Handles come from `Client.request`, `Client.getRequest` and `Client.decided`. */
  constructor(request: Tracked) {
    this.#request = request;
  }

  /** The program's id of the request. */
  get id(): string {
    return this.#request.fields.id;
  }

  /** The key for a payment provider: the id, or a new key if the request is asked again after `ran` or `not_run`. */
  get idempotencyKey(): string {
    return idempotencyKeyOf(this.#request.fields);
  }

  /** The Agora round, or the standing approval that has covered the call. */
  get subject(): string {
    return this.#request.fields.subject;
  }

  /** The call as the approvers see it. */
  get call(): ToolCall {
    return structuredClone(this.#request.state.record.call);
  }

  get tool(): string {
    return this.#request.state.record.call.tool;
  }

  /** The program's own arguments, as JSON. Reading a secret or bytes throws InputError, until they are supplied. */
  get arguments(): Record<string, unknown> {
    return collect(this.#request.state.record.call.arguments, this.#request.supplied);
  }

  /**
   * Gives `arguments` and the policy the values that the log does not have. It sends nothing.
   * Throws RefusedError for a value with which the request was not made.
   */
  supply(args: object): Promise<void> {
    return this.#request.supply(this.#caller(undefined), args);
  }

  /** The thread or run of an agent's call. */
  get thread(): string | undefined {
    return this.#request.state.record.call.arguments.$thread as string | undefined;
  }

  /** pending, or the outcome. It is unknown if a restore has voided the request. */
  get status(): Status {
    return this.#request.fields.status;
  }

  /** Undefined until the call is started, then unknown until its end is reported. */
  get result(): Result | undefined {
    return this.#request.fields.result;
  }

  /** Up to 16 earlier decisions under this id, the oldest first. */
  get earlier(): Earlier[] {
    return structuredClone(this.#request.fields.earlier);
  }

  /** Undefined while the request is pending. */
  get decision(): Decision | undefined {
    return this.#request.state.decision;
  }

  /** Reads the request again. Throws RefusedError if it has been asked again with another call. */
  refresh({ signal }: Abortable = {}): Promise<void> {
    return this.#request.refresh(this.#caller(signal));
  }

  /** Waits for the decision, and starts nothing. */
  async wait(options: WaitOptions = {}): Promise<Decision> {
    const { timeoutMs = Infinity, signal } = checkOptions(options, "timeoutMs");
    return this.#request.wait(this.#caller(signal), milliseconds("timeoutMs", timeoutMs));
  }

  /**
   * Starts the approved call, which only one process can do, runs `work(handle)`, and reports how that has ended.
   * Throws PendingError, NotApprovedError or its subclass AlreadyStartedError if `work` has not run.
   */
  async run<R>(work: (handle: Handle) => R, options: RunOptions = {}): Promise<Awaited<R>> {
    const { retryAfterMs, signal } = checkOptions(options, "retryAfterMs");
    // A generator would be reported as run before it has begun.
    if (typeof work !== "function" || Object.prototype.toString.call(work).includes("Generator")) {
      const fix = "give a function that takes the handle and has done its work when it returns or its promise settles";
      throw new InputError("malformed", "a request runs only a function that is not a generator", fix);
    }
    const retry = retryAfterMs === undefined ? undefined : milliseconds("retryAfterMs", retryAfterMs);
    return this.#request.run(this.#caller(signal), () => work(this), retry);
  }

  /** Records how the call has ended, which takes the request out of `Client.decided`. */
  report(result: Result, { signal }: Abortable = {}): Promise<void> {
    return this.#request.finish(this.#caller(signal), result);
  }

  /** Ends a pending request, or makes its approval unusable. Throws RefusedError if the call has been started. */
  withdraw(reason = "", { signal }: Abortable = {}): Promise<void> {
    return this.#request.withdraw(this.#caller(signal), reason);
  }

  /**
   * Opens a new round under the same id, which shows the approvers the earlier ones, and returns its handle.
   * It first withdraws a request that could still run. The arguments and the rule are the handle's by default.
   */
  async askAgain(args?: object, { signal, ...rule }: Rule & Abortable = {}): Promise<Handle> {
    const question = await this.#request.correct(args, rule);
    return new Handle(await this.#request.askAgain(this.#caller(signal), question));
  }

  /** What JSON.stringify and Node's console show. Its arguments are those that the approvers see. */
  toJSON(): Pick<Handle, "id" | "subject" | "tool" | "arguments" | "status" | "result"> {
    const { id, subject, tool, status, result } = this;
    return { id, subject, tool, arguments: ownArguments(this.call.arguments), status, result };
  }

  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return this.toJSON();
  }

  #caller(signal: AbortSignal | undefined): Caller {
    return new Caller(this.#request.session, signal);
  }
}

/** Refuses an option that is neither `signal` nor one of `names`, since a misspelt `policy` would turn a check off. */
export function checkOptions<T extends Abortable>(options: T, ...names: (keyof T & string)[]): T {
  const known = [...names, "signal"];
  const isObject = typeof options === "object" && options !== null;
  const unknown = isObject ? Object.keys(options).find((name) => !known.includes(name)) : undefined;
  if (isObject && unknown === undefined) return options;
  const message = isObject ? `there is no option ${unknown}` : "the options are not an object";
  throw new InputError("malformed", message, `give { ${known.join(", ")} }`);
}
