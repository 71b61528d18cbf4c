// The title of a coding agent's call. Call.Title in internal/rules/toolcall agrees with it.
import { shorten } from "./format.js";
import { isSecret } from "./value.js";

const shown = (value: unknown) => (typeof value === "string" && !isSecret(value) ? value : "");

/** The first text of a list, and words for the rest. */
function firstOf(value: unknown): [first: string, more: string] {
  return Array.isArray(value) ? [shown(value[0]), value.length > 1 ? ` and ${value.length - 1} more` : ""] : ["", ""];
}

/** The command, the file or the host of a call, and its directory if it has one. */
function subjectOf(tool: string, args: Record<string, unknown>): [what: string, place?: string] {
  if (tool === "shell") return [shown(args.command).replace(/^[ \t\r\n]+|(?<![ \t\r\n])[ \t\r\n]+$/g, "").replaceAll("\n", " ↵ "), shown(args.directory)];
  const [first, more] = firstOf(tool === "fetch" ? args.hosts : args.paths);
  if (first && tool === "fetch") return [`Fetch ${first}${more}`];
  if (!first || (tool !== "read" && tool !== "edit")) return [""];
  const file = first.replaceAll("\\", "/");
  const name = file.lastIndexOf("/") + 1;
  return [`${tool === "read" ? "Read" : "Edit"} ${file.slice(name) || "/"}${more}`, file.slice(0, name > 1 ? name - 1 : name)];
}

export interface AgentTitle {
  what: string;
  /** The directory and the agent. */
  context: string;
}

interface Titled {
  server: string;
  tool: string;
  arguments?: Record<string, unknown>;
}

/** It is absent for a call that is not a coding agent's. The server says so, because no model chooses it. */
export function agentTitle({ server, tool, arguments: args = {} }: Titled): AgentTitle | undefined {
  if (server !== "coding-agents") return undefined;
  const [[what, place = ""], agent] = [subjectOf(tool, args), shown(args.agent)];
  if (!what || !agent) return undefined;
  return { what: shorten(what, 80), context: [shorten(place.replace(/^\/(home|Users)\//, "~"), 60), shorten(agent, 30)].filter(Boolean).join(" · ") };
}
