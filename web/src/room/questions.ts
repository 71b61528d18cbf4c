// A pack's question in the answer form: its inputs, and the value that they hold.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { badge } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { field, within } from "./actions.js";
import type { Context } from "./context.js";
import { slotsOf } from "./outline.js";
import "./reader.js";
import type { Reading } from "./reader.js";
import { timeInWords } from "./times.js";
import type { Option, Question, Room } from "./types.js";

const takesMany = (question: Question) => question.kind === "slots" || question.multiple;

const slotOptions = (room: Room): Option[] => slotsOf(room).map((slot) => ({ id: slot.id, label: timeInWords(slot) }));

/** The saved answer as the values of inputs. */
function saved({ status, answer }: Question): string[] {
  if (status !== "answered" || answer === undefined || answer === null) return [];
  return [answer].flat().map(String);
}

/** Undefined for a question that was left empty. */
export function valueOf(question: Question, fields: FormData): unknown {
  const { id, kind } = question;
  if (takesMany(question)) return fields.has(id) ? fields.getAll(id).filter(Boolean) : undefined;
  if (field(fields, id) === "") return undefined;
  return kind === "amount" ? Number(field(fields, id)) : within(200, "An answer", field(fields, id));
}

const inputsBeside = (event: Event) => (event.target as Element).closest("fieldset")?.querySelectorAll<HTMLInputElement>("input[name]") ?? [];

/** Puts a reading into the form, where the person can change it before sending. */
function fill(event: CustomEvent<Reading>) {
  const values = [event.detail.answer ?? event.detail.words].flat().map(String);
  for (const input of inputsBeside(event)) {
    if (input.type === "checkbox" || input.type === "radio") input.checked = values.includes(input.value);
    else input.value = values[0] ?? "";
  }
}

/** An option that changes its meaning gets a new input, without the old one's tick. */
const choices = (name: string, type: "radio" | "checkbox", options: Option[], chosen: string[]) =>
  repeat(options, ({ id, label }) => id + label, ({ id, label }) => html`<label class="choice">
    <input name=${name} type=${type} value=${id} ?checked=${chosen.includes(id)} />${text(label)}</label>`);

function control(room: Room, question: Question) {
  const { id, kind } = question;
  const [label, value] = [plain(question.text), saved(question).join(", ")];
  if (kind === "text") return html`<input name=${id} autocomplete="off" aria-label=${label} value=${value} />`;
  if (kind === "amount") {
    return html`<div class="row amount"><input name=${id} type="number" min="0" max=${question.max ?? nothing} step="any" aria-label=${label} value=${value} />${text(question.unit ?? "")}</div>`;
  }
  return html`<div class="choices">${choices(id, takesMany(question) ? "checkbox" : "radio", kind === "slots" ? slotOptions(room) : question.options, saved(question))}</div>`;
}

export function questionFields({ room, seat }: Context, question: Question) {
  const reader = html`<div class="actions"><dd-room-reader .token=${seat.token} .photo=${room.photo} .voice=${room.voice && question.kind === "text"} .question=${question.id} @reading=${fill}></dd-room-reader></div>`;
  const audience = question.public ? badge("Everybody sees this", "warn") : badge("Private", "good");
  return html`<fieldset class="stack tight question"><legend>${text(question.text)} ${audience}</legend>
    ${question.why ? html`<p class="muted">${text(question.why)}</p>` : nothing}
    ${control(room, question)}${reader}</fieldset>`;
}
