import { html, nothing, type TemplateResult } from "lit";
import { agentTitle } from "./calltitle.js";
import "./diff.js";
import { count, names, shorten } from "./format.js";
import { historyOf } from "./history.js";
import { notice } from "./layout.js";
import { text } from "./text.js";
import { fields, inline, inOrder, isObject, isSecret } from "./value.js";

export interface ToolCall {
  server: string;
  tool: string;
  arguments: Record<string, unknown>;
  reason?: string;
  /** Fields of the proposal that the gate's own calls do not have. */
  extra: Record<string, unknown>;
}

/** Reads a proposal as the gate writes it. */
export function readToolCall(proposal: unknown): ToolCall | undefined {
  if (!isObject(proposal)) return undefined;
  const { type, id, server, tool, arguments: args, reason, ...extra } = proposal;
  if (type !== "tool_call" || typeof id !== "string" || typeof server !== "string" || typeof tool !== "string" || !isObject(args)) return undefined;
  if (reason !== undefined && typeof reason !== "string") return undefined;
  return { server, tool, arguments: args, reason, extra };
}

/** A value in a few words, without JSON. */
function brief(value: unknown): string {
  if (isSecret(value)) return "hidden";
  if (Array.isArray(value)) return value.length === 0 || value.some((item) => typeof item === "object") ? count(value.length, "item") : value.map(brief).join(", ");
  if (isObject(value)) return count(Object.keys(value).length, "field");
  const lines = inline(value).trimEnd().split("\n");
  return lines.length > 1 ? count(lines.length, "line") : (lines[0] ?? "");
}

/** The fields of an object in one line. */
export const summarize = (object: Record<string, unknown>) => shorten(inOrder(object).map(([name, value]) => `${name}: ${shorten(brief(value), 80)}`).join(" · "), 200);

/** The command line of a shell call. */
function commandOf({ tool, arguments: args }: { tool: string; arguments?: Record<string, unknown> }) {
  return tool === "shell" && typeof args?.command === "string" && !isSecret(args.command) ? args.command : undefined;
}

/** For a summary: the fields of an SDK's receiver and context stand beside the arguments, and types and names are left out. */
function withReceiver(args: Record<string, unknown>): Record<string, unknown> {
  const bound = ["$self", "$context"].filter((name) => isObject(args[name]));
  const inner = bound.flatMap((name) => Object.entries(args[name] as object).map(([field, value]): [string, unknown] => [`${name}.${field}`, value]));
  return { ...Object.fromEntries(inner), ...without(args, ...bound, "$function", "$types", "$earlier") };
}

/** The arguments of a call in one line, a command or the names of files first. */
function summarizeCall(call: { tool: string; arguments?: Record<string, unknown> }): string {
  const [command, args = {}] = [commandOf(call), call.arguments];
  const files = /^(read|edit)$/.test(call.tool) && Array.isArray(args.paths) ? args.paths.map((path) => brief(path).split("/").pop()).join(", ") : "";
  if (command === undefined) return shorten([historyOf(args), files, summarize(withReceiver(args))].filter(Boolean).join(" · "), 200);
  return shorten([command.trim().replaceAll("\n", " ↵ "), summarize(without(args, "command"))].filter(Boolean).join(" · "), 200);
}

/** Where a value has hidden parts, such as "env.TOKEN". */
function secretPaths(value: unknown, path: string[] = []): string[] {
  if (isSecret(value)) return [path.join(".")];
  return typeof value === "object" && value !== null ? Object.entries(value).flatMap(([name, part]) => secretPaths(part, [...path, name])) : [];
}

interface Edit {
  label: string;
  earlier: string;
  later: string;
  whole?: boolean;
}

/** What file servers and coding agents call the two sides of a replacement. */
const replacements = [["oldText", "newText"], ["old_text", "new_text"], ["old_string", "new_string"], ["old_str", "new_str"], ["search", "replace"]] as const;
const contents = ["content", "contents", "file_text", "text"];

const without = (object: Record<string, unknown>, ...names: string[]) => Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));

function readReplacement(value: unknown) {
  if (!isObject(value)) return undefined;
  for (const [from, to] of replacements) {
    const [earlier, later] = [value[from], value[to]];
    if (isSecret(earlier) || isSecret(later)) return undefined;
    if (typeof earlier === "string" && typeof later === "string") return { earlier, later, rest: without(value, from, to) };
  }
  return undefined;
}

/** Divides the arguments into file edits and the rest. Nothing is dropped: what a diff cannot show stays in the rest. */
function readEdits({ tool, arguments: args }: ToolCall): { edits: Edit[]; rest: Record<string, unknown> } {
  const single = readReplacement(args);
  if (single) return { edits: [{ ...single, label: "Replacement" }], rest: single.rest };
  const list = Array.isArray(args.edits) ? args.edits.map(readReplacement) : [];
  if (list.length > 0 && list.length <= 100 && list.every((edit) => edit !== undefined) && list.every((edit) => Object.keys(edit.rest).length === 0)) {
    return { edits: list.map((edit, i) => ({ ...edit, label: `Edit ${i + 1} of ${list.length}` })), rest: without(args, "edits") };
  }
  const name = contents.find((key) => typeof args[key] === "string" && !isSecret(args[key]));
  if (name && /^edit$|write|create.*file|save/i.test(tool)) {
    const label = `New ${name}. It can replace all that is there now, which is not shown.`;
    return { edits: [{ label, earlier: "", later: args[name] as string, whole: true }], rest: without(args, name) };
  }
  return { edits: [], rest: args };
}

/** A call, or what an inbox row or a standing approval has of one. */
interface NamedCall {
  server: string;
  tool: string;
  arguments?: Record<string, unknown>;
  /** The node's title, for a row whose arguments are too large. */
  title?: string;
}

/**
 * A call in a list. A coding agent's call has its own title, and then the detail names its tool and server.
 * The tool comes first, so that a long server name does not push it out of sight.
 */
export function callLabel(call: NamedCall): { title: string; detail: string } {
  const [name, own] = [`${shorten(call.tool, 200)} on ${shorten(call.server, 200)}`, agentTitle(call)];
  const title = own ? `${own.what} · ${own.context}` : call.title;
  if (!title) return { title: name, detail: summarizeCall(call) };
  const rest = without(call.arguments ?? {}, "agent", "command", "directory", "paths", "hosts");
  return { title, detail: [name, summarize(rest)].filter(Boolean).join(" · ") };
}

export function callTitle(call: NamedCall) {
  const own = agentTitle(call);
  return html`<span class="call">${text(own?.what ?? call.tool)} <span class="muted">${own ? "·" : "on"} ${text(own?.context ?? call.server)}</span></span>`;
}

/** The tool and the server of a call whose title does not have them. */
export const callOrigin = (call: NamedCall) => (agentTitle(call) ? html`<span>${text(call.tool)} on ${text(call.server)}</span>` : nothing);

/** The arguments of a call, with file edits as diffs. `earlier` is shown in place of the argument $earlier. */
export function callArguments(call: ToolCall, earlier?: TemplateResult) {
  const command = commandOf(call);
  const apart = [...(command === undefined ? [] : ["command"]), ...(earlier ? ["$earlier"] : [])];
  const { edits, rest } = readEdits({ ...call, arguments: without(call.arguments, ...apart) });
  const has = (object: object) => Object.keys(object).length > 0;
  const secrets = secretPaths(call.arguments);
  const history = historyOf(call.arguments);
  return html`${history ? notice("warn", html`${text(history)}`, "The earlier decisions are below. An approval lets the call run once more.") : nothing}
  ${command === undefined ? nothing : html`<pre class="command"><code>${text(command)}</code></pre>`}
  ${has(rest) ? fields(rest) : nothing} ${has(call.arguments) ? nothing : html`<p class="muted">The call has no arguments.</p>`}
  ${edits.map((edit) => html`<dd-diff .label=${edit.label} .earlier=${edit.earlier} .later=${edit.later} ?whole=${edit.whole}></dd-diff>`)}
  ${secrets.length > 0 ? notice("warn", html`Hidden from you: ${text(names(secrets))}`, "The requester keeps these values secret. An approval covers them, although the approvers cannot see them.") : nothing}
  ${earlier ?? nothing}
  ${has(call.extra) ? html`<h3>Also in the proposal</h3>${fields(call.extra)}` : nothing}`;
}
