// Makes an answer name the call that its author was given, so that its signature holds for no other.
import { hashOf, isPlain } from "./canonical.js";

/** The state-machine version whose answers take the hashes. */
export const seenSince = 4;

/** The kinds that take them. */
export const namesTheCall = (kind: string): boolean => /^(agora\.vote|acp\.(respond|resolve)|deliberatic\.(confirm|review))$/.test(kind);

export interface Hashes {
  call_sha256: string;
  content_sha256?: string;
}

/** The server, tool and arguments of an action that the cluster treats as a tool call. */
export function contentOf(action: unknown): { server: string; tool: string; arguments: Record<string, unknown> } | undefined {
  if (!isPlain(action)) return undefined;
  const { type, server, tool, arguments: args, id = "", reason = "", ...extra } = action;
  const fits = type === "tool_call" && typeof id === "string" && typeof reason === "string" && Object.keys(extra).length === 0;
  return fits && server && tool && typeof server === "string" && typeof tool === "string" && isPlain(args) ? { server, tool, arguments: args } : undefined;
}

export async function hashesOf(action: unknown): Promise<Hashes> {
  const content = contentOf(action);
  return { call_sha256: await hashOf(action), ...(content && { content_sha256: await hashOf(content) }) };
}

interface Answered {
  id: string;
  answer?: unknown;
}

interface Context {
  rule?: unknown;
  winner?: string;
  positions?: Answered[];
}

/** The parts of agora.get, acp.get and deliberatic.get that are read here. */
interface Details {
  proposal?: { action?: unknown; approvals?: number };
  payload?: unknown;
  round?: { task?: unknown } | null;
  state?: { approval?: unknown; outcome?: { winner?: string } } | null;
  arguments?: Answered[] | null;
}

/** One request, in which all copies of the action agree with its details. */
export interface Seen<Call> {
  call: Call | undefined;
  context: unknown;
  /** What an answer with this body adds to it. It is undefined if the decision keeps no record of approval. */
  fields: (kind: string, body: object) => object | undefined;
}

/** Reads a request before the program can change it. */
export async function see<Call extends object>(ask: { kind: string; call?: Call; context?: unknown }, given: unknown): Promise<Seen<Call>> {
  const [details, context] = [Object(given) as Details, Object(ask.context) as Context];
  const [protocol = ""] = ask.kind.split(".");
  const [name, action] = protocol === "agora" ? ["action", details.proposal?.action] : protocol === "acp" ? ["payload", details.payload] : ["task", details.round?.task];
  if (action === undefined || action === null) return { call: ask.call, context: ask.context, fields: () => undefined }; // withheld, or a round without a task
  const content = contentOf(action);
  const recorded = protocol === "deliberatic" ? details.state?.approval : (content ?? details.proposal?.approvals ?? context.rule);
  const hashes = recorded ? await hashesOf(action) : undefined;
  const allowing = ask.kind === "deliberatic.confirm" && context.winner !== details.state?.outcome?.winner ? [] : allowingIn(context, details);
  return {
    call: ask.call && content && { ...ask.call, ...content },
    context: name in context ? { ...context, [name]: action } : ask.context,
    fields: (kind, body) => {
      const { winner = "", accept } = body as { winner?: string; accept?: unknown };
      const allows = allowing.includes(winner) && (kind === "deliberatic.review" || accept === true);
      return hashes && namesTheCall(kind) ? { ...hashes, ...(allows && { answer: "allow" }) } : undefined;
    },
  };
}

/** The positions whose answer is "allow", wherever the program may have read it. */
function allowingIn(context: Context, details: Details): string[] {
  const listed = [...(context.positions ?? []), ...(details.arguments ?? [])];
  const others = new Set(listed.filter(({ answer }) => answer !== "allow").map(({ id }) => id));
  return listed.map(({ id }) => id).filter((id) => !others.has(id));
}
