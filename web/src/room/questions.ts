// One question of the answer form: its inputs, and the value that they hold.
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

/** The saved answer as the values of inputs. An empty list is the option without a value. */
function saved({ status, answer }: Question): string[] {
  if (status !== "answered" || answer === undefined || answer === null) return [];
  const values = [answer].flat().map(String);
  return values.length > 0 ? values : [""];
}

/** Undefined for a question that was left empty. Throws if that is the one about times. */
export function valueOf(question: Question, fields: FormData): unknown {
  const { id, kind } = question;
  if (id === "times" && !fields.has(id)) throw new Error("Tick the times that you can make, or “None of these times”.");
  if (takesMany(question)) return fields.has(id) ? fields.getAll(id).filter(Boolean) : undefined;
  if (field(fields, id) === "") return undefined;
  return kind === "amount" ? Number(field(fields, id)) : within(200, "An answer", field(fields, id));
}

const inputsBeside = (event: Event) => (event.target as Element).closest("fieldset")?.querySelectorAll<HTMLInputElement>("input[name]") ?? [];

/** The option without a value and the others exclude each other. */
function exclude(event: Event) {
  const ticked = event.target as HTMLInputElement;
  for (const input of inputsBeside(event)) if ((input.value === "") !== (ticked.value === "")) input.checked = false;
}

/** Puts a reading into the form, where the person can change it before sending. */
function fill(event: CustomEvent<Reading>) {
  const values = [event.detail.answer ?? event.detail.words].flat().map(String);
  for (const input of inputsBeside(event)) {
    if (input.type === "checkbox" || input.type === "radio") input.checked = values.includes(input.value);
    else input.value = values[0] ?? "";
  }
}

/** An option that changes its meaning gets a new input, without the old one's tick. */
export const choices = (name: string, type: "radio" | "checkbox", options: Option[], chosen: string[], required = false) =>
  repeat(options, ({ id, label }) => id + label, ({ id, label }) => html`<label class="choice">
    <input name=${name} type=${type} value=${id} ?required=${required} ?checked=${chosen.includes(id)} @change=${exclude} />${text(label)}</label>`);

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
  const [first, ...more] = slotOptions(room);
  const reader = html`<div class="actions"><dd-room-reader .token=${seat.token} .photo=${room.photo} .voice=${room.voice && question.kind === "text"} .question=${question.id} @reading=${fill}></dd-room-reader></div>`;
  if (question.id !== "times" || !first) {
    return html`<fieldset class="stack tight question"><legend>${text(question.text)} ${question.public ? badge("Everybody sees this", "warn") : badge("Private", "good")}</legend>
      ${question.why ? html`<p class="muted">${text(question.why)}</p>` : nothing}${control(room, question)}${reader}</fieldset>`;
  }
  if (more.length === 0) {
    return html`<fieldset class="stack tight question"><legend>Can you make it?</legend><p class="when">${first.label}</p>
      <div class="choices inline">${choices("times", "radio", [{ id: first.id, label: "Yes" }, { id: "", label: "No" }], saved(question), true)}</div></fieldset>`;
  }
  return html`<fieldset class="stack tight question"><legend>When can you make it?</legend>
    <p class="muted">Tick all that work.</p>
    <div class="choices">${choices("times", "checkbox", [first, ...more, { id: "", label: "None of these times" }], saved(question))}</div>${reader}</fieldset>`;
}
