import { html } from "lit";
import { link, safe } from "./values.js";

const span = /(\*\*[^*\n]+\*\*|\*[^*\s][^*\n]*\*|\[[^[\]\n]+\]\([^()\s]+\))/;
const bullet = /^\s*(?:[-*]|\d+\.)\s+/;

/** The Markdown that the catalog allows: bold, italic, lists and links. Anything else stays as it is written. With `only`, the other kinds are plain text. */
export function richText(markdown: string, only: string, opened: (href: string) => void) {
  const allows = (kind: string) => only === "" || only === kind;
  const inline = (line: string) => line.split(span).map((part, i) => {
    if (i % 2 === 0) return safe(part);
    if (part.startsWith("**")) return allows("bold") ? html`<strong>${safe(part.slice(2, -2))}</strong>` : safe(part.slice(2, -2));
    if (part.startsWith("*")) return allows("italic") ? html`<em>${safe(part.slice(1, -1))}</em>` : safe(part.slice(1, -1));
    const [label = "", href = ""] = part.slice(1, -1).split("](");
    return allows("link") ? link(href, safe(label), () => opened(href)) : safe(label);
  });
  const blocks: string[][] = [];
  for (const line of markdown.split(/\r?\n/)) {
    const last = blocks.at(-1);
    if (line.trim() !== "" && last?.[0]?.trim() && bullet.test(last[0]) === bullet.test(line)) last.push(line);
    else blocks.push([line]);
  }
  return html`<div class="stack tight">${blocks.filter(([first]) => first?.trim()).map((lines) => {
    const [first = ""] = lines;
    if (!bullet.test(first) || !allows("list")) return html`<p class="prose" dir="auto">${inline(lines.join("\n"))}</p>`;
    const items = lines.map((line) => html`<li>${inline(line.replace(bullet, ""))}</li>`);
    return /^\s*\d/.test(first) ? html`<ol class="bullets" dir="auto">${items}</ol>` : html`<ul class="bullets" dir="auto">${items}</ul>`;
  })}</div>`;
}
