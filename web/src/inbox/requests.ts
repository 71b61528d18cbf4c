import { query } from "../api/index.js";
import { describe, isKind, type Kind } from "../decisions/decision.js";
import type { Ask } from "../decisions/wire.js";
import type { Requester } from "../ui/callfacts.js";
import type { NamedCall } from "../ui/calltitle.js";
import { callLabel } from "../ui/toolcall.js";

/** Everything that the person is asked about one subject, such as a vote and a veto. */
export interface Request extends Requester {
  key: string;
  /** Absent if the subject is not a decision, such as a membership change. */
  kind?: Kind;
  id: string;
  title: string;
  detail?: string;
  toolCall?: NamedCall | undefined;
  deadline?: number;
  asks: Ask[];
}

const amending = ["deliberatic.amend", "deliberatic.vote"];
const withoutDecision = [...amending, "agora.acknowledge"];

/** It reads the key, because an answered request has no asks. */
export const isAmendment = ({ key }: Request) => amending.some((kind) => key.startsWith(`${kind}/`));

function read(ask: Ask): Request {
  const protocol = ask.kind.split(".")[0] ?? "";
  const kind = isKind(protocol) && !withoutDecision.includes(ask.kind) ? protocol : undefined;
  const { action, payload, proposerId, author, starter, question, knock = "" } = (ask.context ?? {}) as Record<string, string | undefined>;
  const label = ask.call
    ? { ...callLabel(ask.call), toolCall: ask.call }
    : { detail: question, ...describe(action ?? payload, ask.title) };
  return {
    key: `${kind ?? ask.kind}/${ask.subject}${knock}`, kind, id: ask.subject, ...label,
    by: ask.from ?? ask.call?.by ?? proposerId ?? author ?? starter, owner: ask.owner,
    deadline: ask.deadline_ms, asks: [ask],
  };
}

export interface Inbox {
  /** The most urgent first. */
  requests: Request[];
  /** How many more the node has left out. */
  omitted: number;
}

export async function fetchInbox(): Promise<Inbox> {
  const { asks, omitted = 0 } = await query<{ asks: Ask[]; omitted?: number }>("agent.inbox");
  const bySubject = Map.groupBy(asks.map(read), (request) => request.key);
  return { requests: [...bySubject.values()].flatMap((same) => (same[0] ? [{ ...same[0], asks: same.flatMap((r) => r.asks) }] : [])), omitted };
}

const verbs: Record<string, string> = {
  "agora.veto": "May veto", "agora.evaluate": "Close", "acp.respond": "Review", "acp.resolve": "Review", "bounce.pass": "Revise",
  "agora.acknowledge": "Emergency",
  "deliberatic.position": "Answer", "deliberatic.done": "Argue", "deliberatic.evidence": "Add evidence", "deliberatic.resolve": "Close",
};

/** What the person is to do, in a word. */
export function verbOf({ asks }: Request): string {
  const ask = asks.find((a) => a.kind !== "agora.veto") ?? asks[0];
  return verbs[ask?.kind ?? ""] ?? ask?.ask.replace(/^./, (first) => first.toUpperCase()) ?? "";
}
