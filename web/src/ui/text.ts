import { html } from "lit";

/**
 * Characters that draw nothing, change direction or pass for a space: controls, format characters,
 * default-ignorable, private and unassigned code points, every separator but the space, and the blank Braille pattern.
 */
const hidden = /([^\P{C}\n\t]|[^\P{Z} ]|\p{Default_Ignorable_Code_Point}|\u2800)/u;

const codePoint = (char: string) => `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;

export const hasHidden = (value: string) => hidden.test(value);

const marked = (value: string, pattern: RegExp) => value.split(pattern).map((part, i) => (i % 2 ? html`<mark class="hidden-char">${codePoint(part)}</mark>` : part));

/** Users' text, with each invisible or direction-changing character replaced by a visible label. */
export const text = (value: string) => html`<bdi dir="ltr">${marked(value, hidden)}</bdi>`;

/** The same as a string, for attributes, options and SVG. */
export const plain = (value: string) => value.replace(new RegExp(hidden, "gu"), (char) => `[${codePoint(char)}]`);

/** Everyday writing, in its own direction. Emoji and many scripts need joiners and special spaces, so only controls and overrides of direction get a label. */
export const prose = (value: string) => html`<bdi>${marked(value, /([^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069])/u)}</bdi>`;
