// Makes an answer name the call that its author was given, so that its signature holds for no other.
import { hashOf, isPlain } from "./canonical.js";

/** The kinds that take the hashes. */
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

/** Without an action, as in a round without a task, an answer names the empty object. */
export async function hashesOf(action: unknown): Promise<Hashes> {
  const content = contentOf(action);
  return { call_sha256: await hashOf(action ?? {}), ...(content && { content_sha256: await hashOf(content) }) };
}

interface Answered {
  id: string;
  answer?: unknown;
}

interface Context {
  winner?: string;
  positions?: Answered[];
}

/** The parts of agora.get, acp.get and deliberatic.get that are read here. */
interface Details {
  proposal?: { action?: unknown };
  payload?: unknown;
  round?: { task?: unknown } | null;
  state?: { outcome?: { winner?: string } } | null;
  arguments?: Answered[] | null;
}

/** One request, in which all copies of the action agree with its details. */
export interface Seen<Call> {
  call: Call | undefined;
  context: unknown;
  /** What an answer with this body adds to it. It is undefined for a kind that takes no hashes. */
  fields: (kind: string, body: object) => object | undefined;
}

/** Reads a request before the program can change it. */
export async function see<Call extends object>(ask: { kind: string; call?: Call; context?: unknown }, given: unknown): Promise<Seen<Call>> {
  const [details, context] = [Object(given) as Details, Object(ask.context) as Context];
  const [protocol = ""] = ask.kind.split(".");
  const [name, action] = protocol === "agora" ? ["action", details.proposal?.action] : protocol === "acp" ? ["payload", details.payload] : ["task", details.round?.task];
  const [content, hashes] = [contentOf(action), await hashesOf(action)];
  const allowing = ask.kind === "deliberatic.confirm" && context.winner !== details.state?.outcome?.winner ? [] : allowingIn(context, details);
  return {
    call: ask.call && content && { ...ask.call, ...content },
    context: name in context ? { ...context, [name]: action } : ask.context,
    fields: (kind, body) => {
      const { winner = "", accept } = body as { winner?: string; accept?: unknown };
      const allows = allowing.includes(winner) && (kind === "deliberatic.review" || accept === true);
      return namesTheCall(kind) ? { ...hashes, ...(allows && { answer: "allow" }) } : undefined;
    },
  };
}

/** The positions whose answer is "allow", wherever the program may have read it. */
function allowingIn(context: Context, details: Details): string[] {
  const listed = [...(context.positions ?? []), ...(details.arguments ?? [])];
  const others = new Set(listed.filter(({ answer }) => answer !== "allow").map(({ id }) => id));
  return listed.map(({ id }) => id).filter((id) => !others.has(id));
}
