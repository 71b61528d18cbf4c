import { ApiError, query } from "../api/index.js";
import type { Requester } from "../ui/callfacts.js";
import { agentOf, isHooked, type NamedCall } from "../ui/calltitle.js";
import { shorten, words } from "../ui/format.js";
import { pushTitle, readPush } from "../ui/push.js";
import { callLabel, readToolCall, summarize, type ToolCall } from "../ui/toolcall.js";
import { inline, isObject } from "../ui/value.js";
import { ownerOf } from "./owners.js";
import type { AcpView, AgoraView, Approval, BounceEntry, BounceView, CallResult, Held, RoundView } from "./wire.js";

export { pathOf } from "./path.js";

export const kindNames = { agora: "Vote", acp: "Review", deliberatic: "Debate", bounce: "Document" };
export const protocolNames = { agora: "Agora", acp: "ACP", deliberatic: "Deliberatic", bounce: "Bounce" };
export type Kind = keyof typeof kindNames;
export const isKind = (name: string): name is Kind => Object.hasOwn(kindNames, name);

/** A hook cannot tell what became of a call: it has handed it back to its agent. */
export type Result = CallResult | "handed_back";

/** What the four protocols have in common. */
export interface Summary extends Requester {
  kind: Kind;
  id: string;
  title: string;
  /** The rest of a proposal in one line. */
  detail?: string;
  domain?: string;
  opened: number;
  /** The phase while it is open, then the outcome. */
  status: string;
  ended: boolean;
  /** It decides a tool call. */
  call?: boolean;
  /** What it says about that call, or about one that only looks like it. */
  toolCall?: NamedCall | undefined;
  /** Its requester has ended it unanswered. */
  withdrawn?: boolean;
  /** The answer that a debate has chosen. */
  answer?: string;
  approval?: Approval;
  /** Absent until the requester of an approved call has reported. */
  result?: Result;
}

export type Decision = Summary & { deadline?: number; proposal?: unknown; toolCall?: ToolCall } & (
  | { kind: "agora"; view: AgoraView }
  | { kind: "acp"; view: AcpView }
  | { kind: "deliberatic"; view: RoundView }
  | { kind: "bounce"; view: BounceView; start: BounceEntry }
);

/** The status, with the verdict on a tool call given as a vote would give it. An approval that does not count is "not_approved". */
export function outcomeOf({ status, call, answer, approval }: Summary): string {
  const outcome = call && status === "verdict" ? (answer === "allow" ? "approved" : "rejected") : status;
  return outcome === "approved" && approval?.approved === false ? "not_approved" : outcome;
}

export const isApprovedCall = (d: Summary) => d.call === true && outcomeOf(d) === "approved";

export const typeName = (d: Summary) => (d.call ? "Tool call" : kindNames[d.kind]);

/** Whether the cluster treats a proposal as a tool call, and applies its rule of approval. */
const isGated = ({ server, tool, extra }: ToolCall) => server !== "" && tool !== "" && Object.keys(extra).length === 0;

type Described = Pick<Decision, "title" | "detail" | "call" | "toolCall">;

/** A title for a proposal: the tool that it calls, or its own title, or its fields. */
export function describe(proposal: unknown, otherwise: string, held?: Held): Described {
  const call = readToolCall(proposal, held);
  if (call) return { ...callLabel(call), call: isGated(call), toolCall: call };
  const push = readPush(proposal);
  if (push) return { title: pushTitle(push) };
  if (!isObject(proposal) || Object.keys(proposal).length === 0) return { title: otherwise };
  const { title, ...rest } = proposal;
  return typeof title === "string" && title ? { title: shorten(title, 200), detail: summarize(rest) } : { title: summarize(proposal) };
}

/** Any other phase that a node reports is a claim of an outcome, and needs a proof. */
const openPhases = ["collecting", "fast", "prepare", "revote", "frozen", "certified", "review"];

/** Its requester has rejected it. The proof of the decision covers all that this reads. */
export function isWithdrawn({ resolution, decisions }: AcpView) {
  const { actor, approval } = decisions.at(-1) ?? {};
  return resolution?.outcome === "rejected" && actor !== undefined && actor === approval?.requester;
}

const fetchers: Record<Kind, (id: string) => Promise<Decision>> = {
  async agora(id) {
    const view = await query<AgoraView>("agora.get", { roundId: id });
    const { action, createdAt, timeoutMs } = view.proposal;
    return {
      kind: "agora", id, view, proposal: action, ...describe(action, id, view.held), rule: view.rule,
      by: view.proposerId, domain: view.domain, opened: createdAt,
      deadline: timeoutMs && createdAt + timeoutMs, status: view.resolution?.outcome ?? "pending", ended: Boolean(view.resolution), approval: view.approval,
    };
  },
  async acp(id) {
    const view = await query<AcpView>("acp.get", { proposal_id: id });
    const status = view.resolution?.outcome ?? "pending";
    return {
      kind: "acp", id, view, proposal: view.payload, ...describe(view.payload, `${words(view.type)} in ${view.domain}`, view.held),
      rule: view.rule, by: view.author, domain: view.domain,
      opened: Date.parse(view.created_at), deadline: status === "pending" && view.expires_at ? Date.parse(view.expires_at) : undefined,
      status, ended: status !== "pending" && status !== "escalated", approval: view.decisions.at(-1)?.approval, withdrawn: isWithdrawn(view),
    };
  },
  async deliberatic(id) {
    const view = await query<RoundView>("deliberatic.get", { round: id });
    const { round, state, verdict } = view;
    return {
      kind: "deliberatic", id, view, proposal: round.task, ...describe(readToolCall(round.task) && round.task, round.title), by: round.opener, domain: round.domain,
      answer: verdict?.winner ? inline(verdict.answer) : undefined, opened: round.opened_ms, deadline: state.deadline_ms, status: verdict?.status ?? state.phase, ended: Boolean(verdict) || !openPhases.includes(state.phase),
      approval: verdict ? state.approval : undefined,
    };
  },
  async bounce(id) {
    const [view, start] = await Promise.all([query<BounceView>("bounce.get", { run: id }), query<BounceEntry>("bounce.entry", { run: id, call: 0 })]);
    const firstLine = /[^\s#].*/.exec(start.action.body.document ?? "")?.[0] ?? id;
    return {
      kind: "bounce", id, view, start, title: shorten(firstLine, 120), by: view.starter, opened: start.stamp_ms, deadline: view.deadline_ms,
      status: view.outcome ?? "running", ended: Boolean(view.outcome),
    };
  },
};

export async function fetchDecision(kind: Kind, id: string): Promise<Decision> {
  const decision = await fetchers[kind](id);
  return decision.toolCall && decision.by ? { ...decision, owner: await ownerOf(decision.by) } : decision;
}

/** What the requester of an approved call has reported. It is absent if there is no report, or none that the person may read. */
export async function fetchResult(d: Summary): Promise<Result | undefined> {
  if (!isApprovedCall(d)) return undefined;
  try {
    const { result, state } = await query<{ result?: CallResult; state?: string }>("gate.get", { gate: d.by, subject: d.id });
    return result === "unknown" && state !== "voided" && d.toolCall && isHooked(d.toolCall) ? "handed_back" : result;
  } catch (error) {
    if (error instanceof ApiError && !error.transient) return undefined;
    throw error;
  }
}

/** A call without its arguments, which a list does not keep. */
const brief = (call: ToolCall): NamedCall => ({ server: call.server, tool: call.tool, held: call.held, agent: agentOf(call) });

/** A decision as a list shows it. */
export async function fetchSummary(kind: Kind, id: string): Promise<Summary> {
  const decision = await fetchDecision(kind, id);
  const { title, detail, by, owner, rule, opened, status, ended, call, toolCall, answer, approval, withdrawn } = decision;
  const summary = { kind, id, title, detail, by, owner, rule, opened, status, ended, call, answer, approval, withdrawn };
  return { ...summary, toolCall: toolCall && brief(toolCall), result: await fetchResult(decision) };
}
