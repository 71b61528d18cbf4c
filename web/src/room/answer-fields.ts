// The answer form's fields for times and jobs.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { badge } from "../ui/layout.js";
import { prose } from "../ui/text.js";
import type { AnswerDraft, Taps } from "./answer-draft.js";
import type { Context } from "./context.js";
import type { Availability, Job, Time } from "./overview-types.js";
import { availabilities, eventTime, placesLeft, viewerOf } from "./overview-words.js";
import { jobFacts } from "./overview.js";
import type { Reading } from "./reader.js";
import { timeInWords } from "./times.js";

type Tap = (taps: Partial<Taps>) => void;

const maxCompanions = 20;

const allOf = <T>(items: { id: string }[], value: T) => Object.fromEntries(items.map(({ id }) => [id, value]));

function radios<T extends string>(name: string, labels: Record<T, string>, now: T | undefined, pick: (to: T) => void) {
  const radio = (value: T) => html`<label class="choice">
    <input type="radio" name=${name} .checked=${live(value === now)} @click=${() => pick(value)} />${labels[value]}
  </label>`;
  return html`<div class="choices inline">${(Object.keys(labels) as T[]).map(radio)}</div>`;
}

export const checkbox = (label: string, hint: string, ticked: boolean, set: (ticked: boolean) => void) => html`<div>
  <label class="choice"><input type="checkbox" .checked=${ticked}
    @change=${(event: Event) => set((event.target as HTMLInputElement).checked)} />${label}</label>
  <small class="muted">${hint}</small></div>`;

/** On a page, the times can also be read from a photo. */
export function timeFields(draft: AnswerDraft, tap: Tap, page?: Context) {
  const { times, overview: { you, when } } = draft;
  if (times.length === 0) return nothing;
  const mark = (some: Time[], value: Availability) => tap({ times: allOf(some, value) });
  const read = ({ detail }: CustomEvent<Reading>) => {
    const seen = [detail.answer].flat();
    for (const time of times) mark([time], seen.includes(time.id) ? "yes" : "no");
  };
  const returning = times.some(({ id }) => you.times[id]);
  const row = (time: Time) => html`<fieldset class="wish time">
    <legend>${timeInWords(time)}
      ${returning && !you.times[time.id] ? badge("New", "accent") : nothing}
      ${times.length > 1 && time.id === when?.id ? badge("Chosen", "good") : nothing}</legend>
    ${radios(`time ${time.id}`, availabilities, draft.availability(time), (value) => mark([time], value))}</fieldset>`;
  const heading = times.length === 1 ? html`<h3>Can you come?</h3>` : html`<h3>When can you come?</h3>
    <div class="actions">
      <button type="button" class="small" @click=${() => mark(times, "yes")}>Yes to all</button>
      <button type="button" class="small" @click=${() => mark(times, "no")}>No to all</button>
      <small class="muted">Blank counts as no.</small>
      ${page && html`<dd-room-reader .token=${page.seat.token} .photo=${page.room.photo} .question=${"times"}
        @reading=${read}></dd-room-reader>`}
    </div>`;
  return html`<div class="stack tight question">${heading}${repeat(times, ({ id }) => id, row)}</div>`;
}

/** Says before sending whether a guest and their companions will have to wait. */
function roomFor({ overview, brings }: AnswerDraft) {
  const { limit, free = 0, times } = overview;
  if (!limit) return "";
  if (times.length > 0 && !eventTime(overview)) return `Up to ${limit} can come, in the order of their answers.`;
  const me = viewerOf(overview);
  const hasPlace = me && (me.answered || me.owner) && me.coming !== "no";
  return `${placesLeft(overview)}.${!hasPlace && brings >= free ? " You will be on the waiting list." : ""}`;
}

export function companionField(draft: AnswerDraft, tap: Tap) {
  if (draft.away) return nothing;
  const option = (_: unknown, n: number) =>
    html`<option .selected=${n === draft.brings}>${n === 0 ? "Just me" : `Me and ${n} more`}</option>`;
  const pick = (event: Event) => tap({ brings: (event.target as HTMLSelectElement).selectedIndex });
  return html`<div class="question">
    <label class="companions">How many are you?
      <select @change=${pick}>${Array.from({ length: maxCompanions + 1 }, option)}</select></label>
    <small class="asked" aria-live="polite">${roomFor(draft)}</small></div>`;
}

function jobField(draft: AnswerDraft, job: Job, tap: Tap) {
  const toggle = (event: Event) =>
    tap({ jobs: { [job.id]: (event.target as HTMLInputElement).checked ? "take" : "refuse" } });
  const box = html`<div class="choices inline"><label class="choice">
    <input type="checkbox" .checked=${live(draft.want(job) === "take")} @change=${toggle} />I'll do it</label></div>`;
  return html`<fieldset class="sign-up">
    <legend class="job">${prose(job.title)}</legend>
    <div>${jobFacts(job, draft.overview.you.seat)}
      ${job.detail && job.detail !== job.title ? html`<small class="muted">${prose(job.detail)}</small>` : nothing}</div>
    ${draft.isAsked(job) ? box : nothing}</fieldset>`;
}

export function jobFields(heading: unknown, draft: AnswerDraft, jobs: Job[], tap: Tap) {
  if (jobs.length === 0) return nothing;
  const rows = repeat(jobs, ({ id }) => id, (job) => jobField(draft, job, tap));
  if (draft.away) {
    const holding = jobs.some((job) => draft.holds(job) || job.id in draft.taps.jobs);
    return html`<details ?open=${holding}><summary>${holding ? "Keep a job anyway?" : "Help with a job anyway"}</summary>
      <div class="stack tight">${rows}</div></details>`;
  }
  return html`<div class="stack tight question">
    <div><h3>${heading}</h3><small class="muted">You get only what you tick. Everybody sees it.</small></div>
    ${rows}</div>`;
}
