// Props that say how a component behaves. Each is told in a sentence.
import { html, nothing } from "lit";
import { count, duration } from "../ui/format.js";
import type { Part } from "./parts.js";
import { Item, listOf, nameOf, numberOf, say, stringOf } from "./values.js";

/** The catalog gives no units. A value from 1,000 is taken as milliseconds, and a smaller one as seconds. */
const lasting = (words: (time: string) => string) => (value: unknown) => {
  const given = numberOf(value) ?? 0;
  return given > 0 ? words(duration(given < 1000 ? given * 1000 : given)) : "";
};

const dictation = (mode: unknown) => (mode === "voice" ? "To speak, use your device's dictation." : "");

/** The names of the properties of a JSON Schema. */
function asked(schema: unknown) {
  const { properties, required } = new Item(schema).fields;
  const names = Object.entries(properties ?? {}).map(([key, field]) => `${stringOf(new Item(field).fields.title) || nameOf(key)}${listOf(required).includes(key) ? "" : " (optional)"}`);
  return names.length > 0 ? `You will be asked for: ${names.join(", ")}.` : "";
}

const phrases: Record<string, (value: unknown) => string> = {
  answer: (kind) => (kind === "choice" ? "You sign one of the options." : "You sign yes or no."),
  composer: dictation,
  earcon: (sound) => `It begins with the sound “${stringOf(sound)}”.`,
  gestures: (most) => `It takes ${count(numberOf(most) ?? 0, "gesture")}.`,
  goal: dictation,
  initialElapsed: lasting((time) => `${time} recorded so far.`),
  reveal: lasting((time) => `Once revealed, it stays visible for ${time}.`),
  schema: asked,
  undoWindow: lasting((time) => `It can be undone for ${time}.`),
};

const note = (words: string) => (words ? html`<div class="muted">${say(words)}</div>` : nothing);

export const sentences = {
  phrase: (view, [prop = ""]) => (view.get(prop) === undefined ? nothing : note(phrases[prop]?.(view.get(prop)) ?? "")),
  /** The component that a prop names by its id. */
  about: (view, [prop]) => note(view.string(prop) && `About “${view.labelOf(view.string(prop))}”`),
} satisfies Record<string, Part>;
