// The adapter for the Vercel AI SDK. See docs/reference/frameworks.md.
import type { ModelMessage, ToolApprovalResponse, ToolApprovalStatus, ToolExecutionOptions, ToolSet } from "ai";
import { Attempt, type Decision } from "./approval.js";
import { copy, shown } from "./arguments.js";
import { canonical } from "./canonical.js";
import type { Client } from "./client.js";
import { InputError, PendingError } from "./errors.js";
import { runApproved } from "./guard.js";
import { termsOf, type Rule } from "./rule.js";

type ToolApproval = (input: unknown, options: { toolCallId: string; messages: ModelMessage[] }) => Promise<ToolApprovalStatus>;

const partsOf = (messages: readonly ModelMessage[]) => messages.flatMap((message) => (typeof message.content === "string" ? [] : [...message.content]));

/** Puts an approval in front of the tools that have a rule. With `pause`, an undecided call ends the run with a tool-approval-request. */
export class Approvals {
  constructor(
    private readonly client: Client,
    private readonly rules: Readonly<Record<string, Rule>>,
    private readonly options: { pause?: boolean } = {},
  ) {
    for (const rule of Object.values(rules)) termsOf(rule, client.id);
  }

  /** Returns the options `tools` and `toolApproval` of generateText, streamText and ToolLoopAgent. */
  apply<T extends ToolSet>(given: T): { tools: T; toolApproval: { [Name in keyof T]?: ToolApproval } } {
    const [tools, toolApproval] = [{ ...given } as ToolSet, {} as Record<string, ToolApproval>];
    const session = this.client["session"];
    for (const [name, rule] of Object.entries(this.rules)) {
      const tool = Object.hasOwn(given, name) ? given[name] : undefined;
      const execute = tool?.execute?.bind(tool) as ((input: unknown, options: ToolExecutionOptions<unknown>) => unknown) | undefined;
      if (!tool || !execute) throw new InputError("bad_rule", `there is a rule for ${name}, and no such tool with an execute function`, "correct the rule's name");
      const waitMs = this.options.pause ? 0 : Infinity;
      const attempt = (input: unknown, callId: string, signal?: AbortSignal) => new Attempt(session, name, input as object, { ...rule, callId, waitMs, signal });
      const keyOf = (input: unknown, callId: string) => canonical([shown(input), callId]);
      // The uses of standing approvals that toolApproval has made, by the messages of their step.
      const covered = new WeakMap<ModelMessage[], Map<string, Decision>>();

      // The history can say anything, so execute itself gets the approval.
      const guarded = async (input: unknown, options: ToolExecutionOptions<unknown>) => {
        const [kept, key] = [copy(input), keyOf(input, options.toolCallId)];
        const standing = covered.get(options.messages)?.get(key);
        covered.get(options.messages)?.delete(key);
        return runApproved(session, standing ?? (await attempt(kept, options.toolCallId, options.abortSignal).decide()), () => lastOf(execute(kept, options)));
      };
      tools[name] = { ...tool, execute: guarded };

      if (!this.options.pause) continue;
      toolApproval[name] = async (input, { toolCallId, messages }) => {
        try {
          const [key, uses] = [keyOf(input, toolCallId), covered.get(messages) ?? new Map<string, Decision>()];
          uses.delete(key);
          const decision = await attempt(input, toolCallId).decide(false);
          if (decision.outcome === "standing") covered.set(messages, uses.set(key, decision));
          return "not-applicable";
        } catch (error) {
          if (error instanceof InputError) return "not-applicable"; // execute tells the model
          // A resumed run cannot pause again. It fails before any tool runs, and its messages stay valid.
          if (!(error instanceof PendingError) || resumes(messages, toolCallId)) throw error;
          return { type: "user-approval", reason: error.message };
        }
      };
    }
    return { tools: tools as T, toolApproval: toolApproval };
  }

  /** Returns the messages with which a paused run continues. While a call is undecided, that run throws PendingError. */
  resume(messages: readonly ModelMessage[]): ModelMessage[] {
    const parts = partsOf(messages);
    const guarded = new Set(parts.map((part) => part.type === "tool-call" && Object.hasOwn(this.rules, part.toolName) && part.toolCallId));
    const answered = new Set(parts.map((part) => part.type === "tool-approval-response" && part.approvalId));
    const content = parts.flatMap((part): ToolApprovalResponse[] =>
      part.type === "tool-approval-request" && guarded.has(part.toolCallId) && !answered.has(part.approvalId) ? [{ type: "tool-approval-response", approvalId: part.approvalId, approved: true }] : []);
    return content.length ? [...messages, { role: "tool", content }] : [...messages];
  }
}

function resumes(messages: ModelMessage[], toolCallId: string): boolean {
  const requests = new Set(partsOf(messages).map((part) => part.type === "tool-approval-request" && part.toolCallId === toolCallId && part.approvalId));
  return partsOf(messages.slice(-1)).some((part) => part.type === "tool-approval-response" && requests.has(part.approvalId));
}

/** The result of a tool. One that streams gives its last value. */
async function lastOf(result: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(result))) return result;
  let last: unknown;
  for await (last of result as AsyncIterable<unknown>);
  return last;
}
