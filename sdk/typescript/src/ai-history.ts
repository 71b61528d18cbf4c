// Finds the calls that wait in the messages of a run of the Vercel AI SDK, and prepares the messages to go on.
import type { ModelMessage, ToolApprovalRequest, ToolApprovalResponse, ToolModelMessage } from "ai";

/** A call for which a run has paused, and which has no result yet. */
export interface Paused {
  tool: string;
  request: ToolApprovalRequest;
}

/** What a paused run saves about a request. */
export interface Note {
  id: string;
  subject: string;
  thread?: string | undefined;
  turn: string;
}

const noteMark = "; deliberd: ";

/** The framework saves nothing else of an adapter's with a paused run, so the note is in the reason. */
export const reasonWith = (message: string, note: Note): string => message + noteMark + JSON.stringify(note);

export function noteOf({ reason = "" }: ToolApprovalRequest): Note | undefined {
  try {
    const note = JSON.parse(reason.slice(reason.indexOf(noteMark) + noteMark.length)) as Note;
    return [note.id, note.subject, note.turn, note.thread ?? ""].every((text) => typeof text === "string")
      ? note
      : undefined;
  } catch {
    return undefined;
  }
}

/** The last assistant message that has such calls, and the tool messages up to the next one. */
interface Step {
  at: number;
  paused: Paused[];
  results: ToolModelMessage[];
}

const partsOf = (messages: readonly ModelMessage[]) => {
  return messages.flatMap((message) => (typeof message.content === "string" ? [] : [...message.content]));
};

const isTool = (message: ModelMessage): message is ToolModelMessage => message.role === "tool";

/** Models reuse call ids, so a call, its request and its result belong together only within one step. */
function openStep(messages: readonly ModelMessage[]): Step | undefined {
  let end = messages.length;
  for (const [at, message] of [...messages.entries()].reverse()) {
    if (message.role !== "assistant") continue;
    const parts = partsOf([message]);
    // A message without calls, such as a note that the call still waits, does not end the step before it.
    if (!parts.some((part) => part.type === "tool-call")) continue;
    const results = messages.slice(at + 1, end).filter(isTool);
    const done = new Set(partsOf([message, ...results]).map((part) => part.type === "tool-result" && part.toolCallId));
    const tools = new Map(
      parts.flatMap((part) => (part.type === "tool-call" ? [[part.toolCallId, part.toolName]] : [])),
    );
    const requests = parts.filter((part) => part.type === "tool-approval-request");
    const open = requests.filter(({ toolCallId }) => !done.has(toolCallId));
    const paused = open.map((request) => ({ tool: tools.get(request.toolCallId) ?? "", request }));
    if (paused.length) return { at, paused, results };
    end = at;
  }
  return undefined;
}

export const pausedCalls = (messages: readonly ModelMessage[]): Paused[] => openStep(messages)?.paused ?? [];

/** The request of the call that a run with these messages resumes. Undefined for a call that the model has just made. */
export function resumedRequest(messages: readonly ModelMessage[], toolCallId: string): ToolApprovalRequest | undefined {
  const answered = new Set(
    partsOf(messages.slice(-1)).map((part) => part.type === "tool-approval-response" && part.approvalId),
  );
  const requests = pausedCalls(messages).map(({ request }) => request);
  return requests.find((request) => request.toolCallId === toolCallId && answered.has(request.approvalId));
}

export type Answer = Pick<ToolApprovalResponse, "approved" | "reason">;

/** The answer for a call whose tool has no rule. Until a run has used it, any other answer replaces it. */
export const orphaned = (tool: string): Answer => ({
  approved: false,
  reason: `the tool ${tool} has changed since this call, which cannot be continued`,
});

/** The calls that a run has ended with that answer. */
export function endedOrphans(messages: readonly ModelMessage[]): Paused[] {
  const [requests, ended] = [new Map<string, ToolApprovalRequest>(), [] as Paused[]];
  for (const part of partsOf(messages)) {
    if (part.type === "tool-approval-request") requests.set(part.toolCallId, part);
    if (part.type !== "tool-result" || part.output.type !== "execution-denied") continue;
    const [tool, request] = [part.toolName, requests.get(part.toolCallId)];
    if (request && part.output.reason === orphaned(tool).reason) ended.push({ tool, request });
  }
  return ended;
}

/**
 * Responds to the paused calls that have an answer. The framework reads only the last message, and allows no
 * user's message between a call and its result. So the paused step moves behind what has been said since.
 */
export function resumed(messages: readonly ModelMessage[], answer: (call: Paused) => Answer | undefined): ModelMessage[] {
  const step = openStep(messages);
  const responses = (step?.paused ?? []).flatMap((call): ToolApprovalResponse[] => {
    const given = answer(call);
    return given ? [{ type: "tool-approval-response", approvalId: call.request.approvalId, ...given }] : [];
  });
  if (!step || !responses.length) return [...messages];
  const open = new Set(step.paused.map(({ request }) => request.approvalId));
  const isResponse = (part: { type: string; approvalId?: string }): part is ToolApprovalResponse => {
    return part.type === "tool-approval-response" && open.has(part.approvalId ?? "");
  };
  const isFinal = ({ reason }: Answer) => step.paused.every(({ tool }) => reason !== orphaned(tool).reason);
  const given = step.results.flatMap(({ content }) => content.filter(isResponse).filter(isFinal));
  const added = responses.filter((response) => !given.some(({ approvalId }) => approvalId === response.approvalId));
  const results = step.results
    .map((message) => ({ ...message, content: message.content.filter((part) => !isResponse(part)) }))
    .filter(({ content }) => content.length);
  const others = messages.filter(
    (message, at) => at < step.at || (at > step.at && !step.results.some((own) => own === message)),
  );
  return [
    ...others,
    ...messages.slice(step.at, step.at + 1),
    ...results,
    { role: "tool", content: [...given, ...added] },
  ];
}
