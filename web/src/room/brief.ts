// The questions that a person's agent asks before it makes offers.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { words } from "../ui/format.js";
import { badge, facts } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { field } from "./actions.js";
import { step } from "./api.js";
import { turn } from "./consent.js";
import { slotsOf, stepButton, type Context } from "./context.js";
import "./reader.js";
import type { Reading } from "./reader.js";
import type { Option, Question, Room } from "./types.js";

const takesMany = (question: Question) => question.kind === "slots" || question.multiple;

const optionsOf = (room: Room, question: Question): Option[] => (question.kind === "slots" ? slotsOf(room) : question.options);

function valueOf(question: Question, fields: FormData): unknown {
  if (question.kind === "amount") return Number(field(fields, "answer"));
  return takesMany(question) ? fields.getAll("answer") : field(fields, "answer");
}

function control(room: Room, question: Question) {
  const label = plain(question.text);
  if (question.kind === "text") return html`<input name="answer" required maxlength="200" autocomplete="off" aria-label=${label} />`;
  if (question.kind === "amount") {
    return html`<div class="row amount"><input name="answer" type="number" required min="0" max=${question.max ?? nothing} step="any" aria-label=${label} />${text(question.unit ?? "")}</div>`;
  }
  return html`<div class="choices">${optionsOf(room, question).map((option) => html`<label class="choice">
    <input name="answer" type=${takesMany(question) ? "checkbox" : "radio"} ?required=${!takesMany(question)} value=${option.id} />${text(option.label)}</label>`)}</div>`;
}

/** Puts a reading into the form, where the person can change it before saving. */
function fill(event: CustomEvent<Reading>) {
  const values = [event.detail.answer ?? event.detail.words].flat().map(String);
  for (const input of (event.target as Element).closest("form")?.querySelectorAll<HTMLInputElement>("[name=answer]") ?? []) {
    if (input.type === "checkbox" || input.type === "radio") input.checked = values.includes(input.value);
    else input.value = values[0] ?? "";
  }
}

function questionForm(context: Context, question: Question) {
  const { room, actions, seat } = context;
  const name = `brief ${question.id}`;
  const save = actions.submit(name, (fields) => step("/v1/room/brief", seat.token, { question_id: question.id, value: valueOf(question, fields) }));
  return html`<form class="question" @submit=${save}><fieldset class="stack tight">
    <legend>${text(question.text)} ${question.public ? badge("Everybody sees this", "warn") : badge("Private", "good")}</legend>
    ${question.why ? html`<p class="muted">${text(question.why)}</p>` : nothing}${control(room, question)}${actions.error(name)}
    <div class="actions"><button class="primary" ?disabled=${actions.busy(name)}>Save</button>
      ${stepButton(context, name, "Skip", "/v1/room/brief", { question_id: question.id, skip: true })}
      <dd-room-reader .token=${seat.token} .model=${room.model} .voice=${question.kind === "text"} .question=${question.id} @reading=${fill}></dd-room-reader></div>
  </fieldset></form>`;
}

export function brief(context: Context) {
  const { brief, brief_closes } = context.room.mine;
  const open = brief.filter(({ status }) => status === "open");
  if (open.length === 0) return nothing;
  return turn("Your agent asks", repeat(open, ({ id }) => id, (question) => questionForm(context, question)),
    brief_closes ? html`<span class="muted">${timeLeft(Date.parse(brief_closes))}</span>` : undefined);
}

/** The viewer's own answers, which come from their vault. */
export function answers(room: Room) {
  const shown = (question: Question) => {
    if (question.answer === undefined || question.answer === null) return words(question.status);
    const labels = [question.answer].flat().map((value) => optionsOf(room, question).find(({ id }) => id === value)?.label ?? (typeof value === "string" ? value : JSON.stringify(value)));
    return text(`${labels.join(", ") || "None"} ${question.unit ?? ""}`.trim());
  };
  const given = room.mine.brief.filter(({ status }) => status !== "open");
  return given.length > 0 ? html`<div class="answers">${facts(given.map((question) => [text(question.text), shown(question)]))}</div>` : undefined;
}
