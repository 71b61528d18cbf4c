import { html } from "lit";

/**
 * Characters that draw nothing, change direction or pass for a space: controls, format characters,
 * default-ignorable, private and unassigned code points, every separator but the space, and the blank Braille pattern.
 */
const hidden = /([^\P{C}\n\t]|[^\P{Z} ]|\p{Default_Ignorable_Code_Point}|\u2800)/u;

const codePoint = (char: string) => `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;

export const hasHidden = (value: string) => hidden.test(value);

/** Users' text, with each invisible or direction-changing character replaced by a visible label. */
export function text(value: string) {
  const parts = value.split(hidden).map((part, i) => (i % 2 ? html`<mark class="hidden-char">${codePoint(part)}</mark>` : part));
  return html`<bdi dir="ltr">${parts}</bdi>`;
}

/** The same as a string, for attributes, options and SVG. */
export const plain = (value: string) => value.replace(new RegExp(hidden, "gu"), (char) => `[${codePoint(char)}]`);
