// The adapter for the Vercel AI SDK. See docs/reference/frameworks.md.
import type { ModelMessage, ToolApprovalStatus, ToolExecutionOptions, ToolSet } from "ai";
import { resumed } from "./ai-history.js";
import { GuardedTool, type RunOptions } from "./ai-tool.js";
import type { Client } from "./client.js";
import { InputError } from "./errors.js";
import { checked, type Policy } from "./policy.js";

export type { RunOptions };

export interface ApprovalsOptions extends RunOptions {
  /** Whether an undecided call ends the run with a tool-approval-request. Otherwise the run waits. */
  pause?: boolean;
}

type ToolApproval = (
  input: unknown,
  options: { toolCallId: string; messages: ModelMessage[]; toolContext?: unknown },
) => Promise<ToolApprovalStatus>;

type Execute = (input: unknown, options: ToolExecutionOptions<unknown>) => unknown;

/** Puts an approval in front of the tools that have a rule. */
export class Approvals {
  constructor(
    private readonly client: Client,
    private readonly rules: Readonly<Record<string, Policy>>,
    private readonly options: ApprovalsOptions = {},
  ) {
    for (const rule of Object.values(rules)) if (typeof rule !== "function") checked(rule, client.id);
  }

  /**
   * Returns the options `tools` and `toolApproval` of generateText, streamText and ToolLoopAgent.
   * `options` replace those of the constructor, for example with the thread of one run.
   */
  apply<T extends ToolSet>(given: T, options: RunOptions = {}): { tools: T; toolApproval: { [Name in keyof T]?: ToolApproval } } {
    const [tools, toolApproval] = [{ ...given } as ToolSet, {} as Record<string, ToolApproval>];
    for (const [name, policy] of Object.entries(this.rules)) {
      const tool = guardable(given, name, policy);
      const execute = tool.execute?.bind(tool) as Execute;
      const guarded = new GuardedTool(this.client, name, policy, { ...this.options, ...options });
      const run: Execute = (input, options) => guarded.run(input, options, (kept) => lastOf(execute(kept, options)));
      tools[name] = { ...tool, execute: run };
      if (!this.options.pause) continue;
      toolApproval[name] = (input, options) => guarded.look(input, { ...options, context: options.toolContext });
    }
    return { tools: tools as T, toolApproval };
  }

  /**
   * Returns the messages with which a paused run continues, including any that were added while it waited.
   * While a call is undecided, that run throws PendingError.
   */
  resume(messages: readonly ModelMessage[]): ModelMessage[] {
    return resumed(messages, (tool) => Object.hasOwn(this.rules, tool));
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
