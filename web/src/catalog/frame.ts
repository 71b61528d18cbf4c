import { html, nothing } from "lit";
import { nameOf, safe, say } from "./values.js";
import type { View } from "./view.js";

interface Head {
  title?: string;
  /** Before and after the title. */
  lead?: unknown;
  aside?: unknown;
  style?: string;
}

const isBlank = (content: unknown): boolean => content === undefined || content === nothing || (Array.isArray(content) && content.every(isBlank));

/** A labelled group, by default a card. */
export function frame(view: View, { title = "", lead, aside, style = "" }: Head, body: unknown, kind = "card") {
  return html`<div class="frame ${kind} ${style}" role="group" aria-label=${safe(title) || nameOf(view.definition.name)}>
    ${title === "" && isBlank(aside) ? nothing : html`<div class="head">${lead}${view.heading(say(title))}<div class="row tight">${aside}</div></div>`}${body}
  </div>`;
}

/** A length within bounds, for an element's `style` property. The CSP refuses only the attribute. */
export const pixels = (property: string, value: number | undefined, least: number, most: number) =>
  (value === undefined ? "" : `${property}: ${Math.min(most, Math.max(least, value))}px`);
