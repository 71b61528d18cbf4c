// What a call is about, in a line. Call.Headline in internal/rules/toolcall agrees with it.
import type { Held } from "../decisions/wire.js";
import { readChange, type Change } from "./change.js";
import { shorten } from "./format.js";
import { inOrder, isSecret } from "./value.js";

/** A call, or what an inbox row or a standing approval has of one. */
export interface NamedCall {
  server: string;
  tool: string;
  arguments?: Record<string, unknown>;
  /** Where it was held, as its requester says. */
  held?: Held | undefined;
  /** What the node has read from arguments that are too large for a row. */
  title?: string;
  agent?: string;
}

const titleLength = 120;

/** The names of the arguments that say most about a call, the most telling first. */
const mainArguments = ["command", "cmd", "script", "sql", "query", "url", "source", "path", "file_path", "file", "to", "name"];

const shown = (value: unknown) => (typeof value === "string" && !isSecret(value) ? value : "");

/**
 * The coding agent whose hook has written the arguments, or "exec". It is empty for any other call.
 * Only the requester's own statement or the server says so, because behind a gate a model chooses every argument.
 */
export function agentOf({ server, held, agent, arguments: args }: NamedCall): string {
  if (held) return held.agent ?? "";
  return server === "coding-agents" ? shorten(shown(args?.agent), 80) || (agent ?? "") : "";
}

/** Whether a coding agent carries the call out itself, once its hook lets it. */
export function isHooked(call: NamedCall): boolean {
  const agent = agentOf(call);
  return agent ? agent !== "exec" : !call.held && call.server === "coding-agents" && /^(mcp|agent):/.test(call.tool);
}

/** What a hook or exec says that a shell call or an edit changes. In any other call, a model chooses that argument. */
export function changeOf(call: NamedCall): Change | undefined {
  return ["shell", "edit"].includes(call.tool) && agentOf(call) ? readChange(call.arguments?.change) : undefined;
}

/** Drops runs of white space, with which a text could push its end out of sight. */
function oneLine(value: string): string {
  const lines = value.split("\n").map((line) => line.split(/[ \t]+/).filter(Boolean).join(" "));
  return shorten(lines.filter(Boolean).join(" ↵ "), titleLength);
}

/** Shortens a path or a host at its beginning, since its end says most. */
const lastOf = (value: string) => (value.length > titleLength ? `…${value.slice(1 - titleLength).toWellFormed()}` : value);

/** A file of the project relative to that, and any other in full. */
function within(project: string | undefined, file: string): string {
  const inside = project && ["/", "\\"].some((separator) => file.startsWith(project + separator));
  return (inside && file.slice(project.length + 1)) || file;
}

/** The held part is only the requester's word, so the command follows it. */
function commandTitle(call: NamedCall): string {
  const [command, part] = [oneLine(shown(call.arguments?.command)), oneLine(changeOf(call)?.held ?? "")];
  return !command || command.startsWith(part) ? command : `${shorten(part, 80)} — from: ${command}`;
}

/** The command, the file or the host of a coding agent's call. */
function subjectOf(call: NamedCall): string {
  const { tool, held, arguments: args = {} } = call;
  if (tool === "shell") return commandTitle(call);
  const [verb, list] = [new Map([["read", "Read"], ["edit", "Edit"], ["fetch", "Fetch"]]).get(tool), tool === "fetch" ? args.hosts : args.paths];
  if (!verb || !Array.isArray(list) || !shown(list[0])) return "";
  return `${verb} ${lastOf(within(held?.root, shown(list[0])))}${list.length > 1 ? ` and ${list.length - 1} more` : ""}`;
}

export interface Title {
  /** A model chooses all of it, so it shares its element with nothing else. */
  title: string;
  /** The arguments that the title stands for. */
  uses: string[];
}

/** A coding agent's command, file or host, and otherwise the tool and its main argument. */
export function titleOf(call: NamedCall): Title {
  const { arguments: args } = call;
  const tool = /^[^\s"\\=:]+$/.test(call.tool) ? shorten(call.tool, 80) : JSON.stringify(shorten(call.tool, 80));
  if (!args) return { title: call.title ?? tool, uses: [] };
  const subject = agentOf(call) && subjectOf(call);
  if (subject) return { title: subject, uses: [call.tool === "shell" ? "command" : call.tool === "fetch" ? "hosts" : "paths"] };
  const names = [...mainArguments, ...inOrder(args).map(([name]) => name)];
  const main = names.find((name) => !name.startsWith("$") && oneLine(shown(args[name])));
  return main ? { title: `${tool} ${shorten(main, 80)}: ${oneLine(shown(args[main]))}`, uses: [main] } : { title: tool, uses: [] };
}
