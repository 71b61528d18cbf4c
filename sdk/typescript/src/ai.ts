// The adapter for the Vercel AI SDK. See docs/reference/frameworks.md.
import type { ModelMessage, ToolApprovalStatus, ToolExecutionOptions, ToolSet } from "ai";
import { endedOrphans, noteOf, orphaned, pausedCalls, resumed } from "./ai-history.js";
import { CallRequest } from "./ai-request.js";
import { GuardedTool, type RunOptions } from "./ai-tool.js";
import { Caller } from "./caller.js";
import type { Client } from "./client.js";
import { InputError } from "./errors.js";
import { checked, type Policy } from "./policy.js";

export type { RunOptions };

interface ApprovalsOptions extends RunOptions {
  /** Whether an undecided call ends the run with a tool-approval-request. Otherwise the run waits. */
  pause?: boolean;
  /**
   * By tool: a call that was started this long ago and has no result runs again when its run is replayed.
   * Use it only if the tool is idempotent for `currentApproval().id`.
   */
  retryAfterMs?: Readonly<Record<string, number>>;
}

/** A call for which a run has paused. */
export interface Waiting {
  /** The request's id, for `Client.getRequest`. */
  id: string;
  /** The Agora round. */
  subject: string;
  tool: string;
  callId: string;
  /** What `Handle.thread` gives for this request. */
  thread: string | undefined;
}

type ToolApproval = (
  input: unknown,
  options: { toolCallId: string; messages: ModelMessage[]; toolContext?: unknown },
) => Promise<ToolApprovalStatus>;

type Execute = (input: unknown, options: ToolExecutionOptions<unknown>) => unknown;

/** The tools that have a rule in this process. Several Approvals can serve one conversation. */
const ruled = new Set<string>();
/** The rounds that this process has withdrawn for want of a rule. Their calls stay in the messages. */
const abandoned = new Set<string>();

/** Puts an approval in front of the tools that have a rule. */
export class Approvals {
  constructor(
    private readonly client: Client,
    private readonly rules: Readonly<Record<string, Policy>>,
    private readonly options: ApprovalsOptions = {},
  ) {
    for (const rule of Object.values(rules)) if (typeof rule !== "function") checked(rule, client.id);
    for (const name of Object.keys(rules)) ruled.add(name);
    for (const [name, delay] of Object.entries(options.retryAfterMs ?? {})) {
      if (Object.hasOwn(rules, name) && typeof delay === "number" && delay >= 0) continue;
      const fix = "name tools that have a rule, as in { retryAfterMs: { pay: 60_000 } }";
      throw new InputError("bad_setup", "retryAfterMs does not map guarded tools to times", fix);
    }
  }

  /**
   * Returns the options `tools` and `toolApproval` of generateText, streamText and ToolLoopAgent.
   * `options` replace those of the constructor, for example with the thread of one run.
   */
  apply<T extends ToolSet>(
    given: T,
    options: RunOptions = {},
  ): { tools: T; toolApproval: { [Name in keyof T]?: ToolApproval } } {
    const [tools, toolApproval] = [{ ...given } as ToolSet, {} as Record<string, ToolApproval>];
    const { pause = false, retryAfterMs = {} } = this.options;
    const { context = this.options.context, thread = this.options.thread } = options;
    for (const [name, policy] of Object.entries(this.rules)) {
      const tool = guardable(given, name, policy);
      const execute = tool.execute?.bind(tool) as Execute;
      const own = { context, thread, pause, retryAfterMs: new Map(Object.entries(retryAfterMs)).get(name) };
      const guarded = new GuardedTool(this.client["session"], name, policy, own);
      const run: Execute = (input, options) => guarded.run(input, options, (kept) => lastOf(execute(kept, options)));
      tools[name] = { ...tool, execute: run };
      if (!pause) continue;
      toolApproval[name] = (input, options) => guarded.look(input, { ...options, context: options.toolContext });
    }
    return { tools: tools as T, toolApproval };
  }

  /**
   * Returns the messages with which a paused run continues, including any that were added while it waited.
   * While a call is undecided, that run throws PendingError.
   */
  resume(messages: readonly ModelMessage[]): ModelMessage[] {
    this.#withdrawOrphans(messages);
    return resumed(messages, ({ tool, request }) => {
      if (Object.hasOwn(this.rules, tool)) return { approved: true };
      return noteOf(request) && !ruled.has(tool) ? orphaned(tool) : undefined;
    });
  }

  /** A tool without a rule may belong to an Approvals that is made later, so its request lasts until its call ends. */
  #withdrawOrphans(messages: readonly ModelMessage[]): void {
    for (const { tool, request } of endedOrphans(messages)) {
      const note = noteOf(request);
      if (!note || abandoned.has(note.subject)) continue;
      new CallRequest(new Caller(this.client["session"]), note.id, { pause: true, retryAfterMs: undefined })
        .abandon(tool, note.subject)
        .then(() => abandoned.add(note.subject))
        .catch((error: unknown) => console.warn(`deliberd: the request ${note.id} is not withdrawn: ${String(error)}`));
    }
  }

  /** The calls for which a run with these messages has paused. It withdraws those that ended for want of a rule. */
  waiting(messages: readonly ModelMessage[]): Waiting[] {
    this.#withdrawOrphans(messages);
    return pausedCalls(messages).flatMap(({ tool, request }) => {
      const note = Object.hasOwn(this.rules, tool) && noteOf(request);
      return note
        ? [{ id: note.id, subject: note.subject, tool, callId: request.toolCallId, thread: note.thread }]
        : [];
    });
  }
}

function guardable(tools: ToolSet, name: string, policy: Policy): ToolSet[string] {
  const tool = Object.hasOwn(tools, name) ? tools[name] : undefined;
  if (!tool?.execute) {
    const message = `there is a rule for ${name}, and no such tool with an execute function`;
    throw new InputError("bad_rule", message, "correct the rule's name");
  }
  // Where the function returned null, `resume` would answer for the person whom needsApproval asks.
  if (typeof policy === "function" && tool.needsApproval) {
    const message = `${name} has both needsApproval and a function as its rule`;
    throw new InputError("bad_rule", message, "put the condition of needsApproval into that function");
  }
  return tool;
}

/** The result of a tool. One that streams gives its last value. */
async function lastOf(result: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(result))) return result;
  let last: unknown;
  for await (last of result as AsyncIterable<unknown>);
  return last;
}
