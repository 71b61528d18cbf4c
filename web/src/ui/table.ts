import { html } from "lit";

/** A table that scrolls sideways if it must. A heading that begins with ">" marks a column of numbers. */
export function table(label: string, headings: string[], rows: unknown[][]) {
  const align = (column: number) => (headings[column]?.startsWith(">") ? "numeric" : "");
  return html`<div class="scroll" role="group" aria-label=${label} tabindex="0">
    <table>
      <thead><tr>${headings.map((heading, i) => html`<th scope="col" class=${align(i)}>${heading.replace(/^>/, "")}</th>`)}</tr></thead>
      <tbody>${rows.map((row) => html`<tr>${row.map((cell, i) => html`<td class=${align(i)}>${cell}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`;
}

/** A row of headline figures. */
export const stats = (all: [name: string, value: unknown, note?: unknown][]) =>
  html`<dl class="stats">${all.map(([name, value, note]) => html`<div class="card"><dt>${name}</dt><dd>${value}</dd><dd class="muted">${note}</dd></div>`)}</dl>`;
