import { html } from "lit";
import { text } from "./text.js";

export const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null && !Array.isArray(value);

/** A JSON value in one line. A string loses its quotes. */
export const inline = (value: unknown) => (typeof value === "string" ? value : (JSON.stringify(value) ?? ""));

/** A JSON value in full. Quotes tell a string from other values, and show where it ends. */
export function jsonValue(value: unknown) {
  if (typeof value === "string") {
    return value.includes("\n") ? html`<pre>${text(value)}</pre>` : html`<code class="prose quoted">${text(value)}</code>`;
  }
  const line = inline(value);
  return line.length > 60 ? html`<pre>${text(JSON.stringify(value, null, 2))}</pre>` : html`<code class="prose toned accent">${text(line)}</code>`;
}

/** The fields of an object, the shortest first, so that a long text does not push a path or a flag out of sight. */
export function fields(object: Record<string, unknown>) {
  const entries = Object.entries(object).map(([name, value]) => ({ name, value, size: inline(value).length }));
  entries.sort((a, b) => a.size - b.size);
  return html`<dl class="facts fields">${entries.map(({ name, value }) => html`<dt>${text(name)}</dt><dd>${jsonValue(value)}</dd>`)}</dl>`;
}
