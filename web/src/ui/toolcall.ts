import { html, nothing } from "lit";
import "./diff.js";
import { shorten } from "./format.js";
import { text } from "./text.js";
import { fields, inline, isObject } from "./value.js";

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

/** The fields of an object in one line: a path first, then the shortest. */
export function summarize(object: Record<string, unknown>): string {
  const parts = Object.entries(object).map(([name, value]) => `${name}: ${shorten(inline(value), 80)}`);
  const rank = (part: string) => (/^\w*path: /.test(part) ? 0 : part.length);
  return shorten(parts.sort((a, b) => rank(a) - rank(b)).join(" · "), 200);
}

interface Edit {
  label: string;
  earlier: string;
  later: string;
}

/** What file servers and coding agents call the two sides of a replacement. */
const replacements = [["oldText", "newText"], ["old_text", "new_text"], ["old_string", "new_string"], ["old_str", "new_str"], ["search", "replace"]] as const;
const contents = ["content", "contents", "file_text", "text"];

const without = (object: Record<string, unknown>, ...names: string[]) => Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));

function readReplacement(value: unknown) {
  if (!isObject(value)) return undefined;
  for (const [from, to] of replacements) {
    const [earlier, later] = [value[from], value[to]];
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
  const name = contents.find((key) => typeof args[key] === "string" && args[key] !== "");
  if (name && /write|create.*file|save/i.test(tool)) {
    return { edits: [{ label: `New ${name}; any old one is not shown`, earlier: "", later: args[name] as string }], rest: without(args, name) };
  }
  return { edits: [], rest: args };
}

/** For a list, where a long server name must not push the tool out of sight. */
export const callName = (call: { server: string; tool: string }) => `${shorten(call.server, 14)} › ${shorten(call.tool, 200)}`;

export const callTitle = (call: { server: string; tool: string }) => html`<span class="call"><span class="muted">${text(call.server)} ›</span> ${text(call.tool)}</span>`;

/** The arguments of a call, with file edits as diffs. */
export function callArguments(call: ToolCall) {
  const { edits, rest } = readEdits(call);
  const has = (object: object) => Object.keys(object).length > 0;
  return html`${has(rest) ? fields(rest) : nothing} ${has(call.arguments) ? nothing : html`<p class="muted">The call has no arguments.</p>`}
  ${edits.map((edit) => html`<dd-diff .label=${edit.label} .earlier=${edit.earlier} .later=${edit.later}></dd-diff>`)}
  ${has(call.extra) ? html`<h3>Also in the proposal</h3>${fields(call.extra)}` : nothing}`;
}
