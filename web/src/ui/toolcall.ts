import { html, nothing, type TemplateResult } from "lit";
import { guard } from "lit/directives/guard.js";
import { agentOf, changeOf, titleOf, type NamedCall } from "./calltitle.js";
import { changeView } from "./changeview.js";
import { pageLines } from "./diff.js";
import { readEdits, type Edits } from "./edits.js";
import { count, names, shorten } from "./format.js";
import { historyOf } from "./history.js";
import { notice } from "./layout.js";
import { text } from "./text.js";
import { fields, inline, inOrder, isObject, isSecret, without } from "./value.js";

export interface ToolCall extends NamedCall {
  arguments: Record<string, unknown>;
  reason?: string;
  /** Fields of the proposal that the gate's own calls do not have. */
  extra: Record<string, unknown>;
}

/** Reads a proposal as the gate writes it. */
export function readToolCall(proposal: unknown, held?: NamedCall["held"]): ToolCall | undefined {
  if (!isObject(proposal)) return undefined;
  const { type, id, server, tool, arguments: args, reason, ...extra } = proposal;
  if (type !== "tool_call" || typeof id !== "string" || typeof server !== "string" || typeof tool !== "string" || !isObject(args)) return undefined;
  if (reason !== undefined && typeof reason !== "string") return undefined;
  return { server, tool, arguments: args, reason, extra, held };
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

/** What the title of a call does not say, in one line. Of a coding agent's own words it has only the directory. */
function detailOf(call: NamedCall, uses: string[]): string {
  const args = call.arguments ?? {};
  if (!agentOf(call) || call.tool.includes(":")) {
    return shorten([historyOf(args), summarize(withReceiver(without(args, ...uses)))].filter(Boolean).join(" · "), 200);
  }
  const { directory } = args;
  const elsewhere = call.tool === "shell" && directory !== undefined && directory !== call.held?.root;
  return elsewhere ? summarize({ directory }) : "";
}

/** Where a value has hidden parts, such as "env.TOKEN". */
function secretPaths(value: unknown, path: string[] = []): string[] {
  if (isSecret(value)) return [path.join(".")];
  return typeof value === "object" && value !== null ? Object.entries(value).flatMap(([name, part]) => secretPaths(part, [...path, name])) : [];
}

/** A call in a list. */
export function callLabel(call: NamedCall): { title: string; detail: string } {
  const { title, uses } = titleOf(call);
  return { title, detail: detailOf(call, uses) };
}

export const callTitle = (call: NamedCall) => html`<span class="call">${text(titleOf(call).title)}</span>`;

/** A page is drawn often, and comparing long texts takes time. */
const divided = new WeakMap<object, Edits>();

function divide(call: ToolCall): Edits {
  const edits = divided.get(call.arguments) ?? readEdits(call, call.arguments);
  divided.set(call.arguments, edits);
  return edits;
}

function diffs({ edits }: Edits) {
  const first = Math.max(20, Math.floor((2 * pageLines) / Math.max(2, edits.length)));
  return edits.map(({ label, note, lines, fold }) =>
    html`<dd-diff .label=${label} .note=${note} .compared=${lines} ?fold=${fold} .first=${first}></dd-diff>`);
}

function secretsNotice(call: ToolCall) {
  const secrets = secretPaths(call.arguments);
  if (secrets.length === 0) return nothing;
  const why = "The requester keeps these values secret. An approval covers them, although the approvers cannot see them.";
  return notice("warn", html`Hidden from you: ${text(names(secrets))}`, why);
}

/**
 * The arguments of a call, with file edits as diffs. `earlier` is shown in place of the argument $earlier.
 * What a change or a diff leaves over stands before it, because nobody would find it behind a long one.
 */
export function callArguments(call: ToolCall, earlier?: TemplateResult) {
  const [command, edits, history] = [commandOf(call), divide(call), historyOf(call.arguments)];
  const [agent, change] = [agentOf(call), changeOf(call)];
  const apart = { command: command !== undefined, change, $earlier: earlier, agent: agent && call.arguments.agent === agent };
  const rest = without(edits.rest, ...Object.entries(apart).flatMap(([name, shown]) => (shown ? [name] : [])));
  const has = (object: object) => Object.keys(object).length > 0;
  const again = "The earlier decisions are below. An approval lets the call run once more.";
  return html`${history ? notice("warn", html`${text(history)}`, again) : nothing}
  ${command === undefined ? nothing : html`<pre class="command"><code>${text(command)}</code></pre>`}
  ${has(rest) ? fields(rest) : nothing}
  ${has(call.arguments) ? nothing : html`<p class="muted">The call has no arguments.</p>`}
  ${secretsNotice(call)} ${has(call.extra) ? html`<h3>Also in the proposal</h3>${fields(call.extra)}` : nothing}
  ${change ? guard([call.arguments], () => changeView(change, command)) : nothing}
  ${diffs(edits)} ${earlier ?? nothing}`;
}
