// The fields of a new room. They start empty, or with what was read from a sentence.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { text } from "../ui/text.js";
import { field, within } from "./actions.js";
import "./draft-jobs.js";
import type { DraftJobs } from "./draft-jobs.js";
import "./draft-series.js";
import type { Draft, Missing, Proposal } from "./draft-types.js";
import { pickedTimes } from "./time-picker.js";
import { addDays, endOfDay, today } from "./times.js";
import { zoneField } from "./zone-field.js";

export const maxGoal = 2000;
export const maxTitle = 60;
export const maxPlace = 200;

export const emptyProposal = (): Proposal => ({
  draft: {
    goal: "", title: "", pack: null, roles: [{ id: "member", label: "Member", count: 2 }], needs: [],
    deadline: addDays(today(), 7), deciders: "all",
  },
  missing: ["people"], unused: [], suggested: null, jobs: [], place: "", open_ended: true, series: null,
});

/** The draft as the form has it. Without a deadline, the room stays open until its event has passed. */
export function edited(draft: Draft, fields: FormData, form: HTMLFormElement): Draft {
  const times = pickedTimes(form);
  const places = Number(field(fields, "turnPlaces"));
  const turns = fields.has("turn") ? times.map((time) => ({ title: field(fields, "turn"), places, time })) : [];
  const jobs = form.querySelector<DraftJobs>("dd-draft-jobs")?.value;
  const counts = draft.roles.map((_, i) => field(fields, `role${i}`));
  if (fields.has("limit") && counts.includes("")) throw new Error("Say how many people can come, or untick the limit.");
  return {
    ...draft,
    goal: within(maxGoal, "The note", field(fields, "goal")) || field(fields, "title"),
    title: within(maxTitle, "The title", field(fields, "title")),
    place: within(maxPlace, "The place", field(fields, "place")) || undefined,
    times: turns.length > 0 ? [] : times,
    roles: draft.roles.map((role, i) => ({ ...role, count: Number(counts[i] || role.count) })),
    open_ended: counts.includes("") || undefined,
    limit: fields.has("limit") ? counts.reduce((sum, n) => sum + Number(n), 0) : undefined,
    jobs: jobs && [...turns, ...jobs],
    deadline: fields.has("deadline") ? endOfDay(field(fields, "deadline")) : "",
  };
}

const ask = ({ missing }: Proposal, part: Missing, question: string) =>
  missing.includes(part) ? html`<small class="asked">${question}</small>` : nothing;

function whenFields(proposal: Proposal, packJobs: boolean) {
  const { draft, missing, series, minutes = 0 } = proposal;
  const deadline = html`<label>Keep the room open until
    <input name="deadline" type="date" required min=${today()} value=${draft.deadline.slice(0, 10)} /></label>`;
  if (series) {
    return html`<dd-draft-series .series=${series} .once=${draft.times?.[0]} .offersRota=${!packJobs}
      .otherwise=${deadline}></dd-draft-series>`;
  }
  const unclear = missing.includes("time");
  return html`
    ${ask(proposal, "time", "The day is not clear from your text. When is it?")}
    ${unclear ? nothing : ask(proposal, "hour", "At what time? Or tick “All day”.")}
    <dd-room-time-picker .given=${unclear ? undefined : draft.times} .askHour=${missing.includes("hour")}
      .minutes=${minutes} .otherwise=${deadline}></dd-room-time-picker>`;
}

function peopleFields({ draft, missing, open_ended }: Proposal) {
  const several = draft.roles.length > 1;
  const unknown = missing.includes("people") || open_ended;
  const guests = Math.max(0, draft.roles.findLastIndex((role) => role.count > 0));
  return html`<div class="fields-row">${draft.roles.map((role, i) => {
    const optional = i === guests;
    return html`<label>
      <span>People${several ? html`: ${text(role.label)}` : ", including you"}${optional ? " (optional)" : ""}</span>
      <input name="role${i}" type="number" ?required=${!optional} min=${i === 0 ? 1 : 0} max="64"
        value=${unknown && i === guests ? "" : role.count} />
      ${optional ? html`<small>The room waits for this many. Leave it empty if you do not know.</small>` : nothing}
    </label>`;
  })}</div>`;
}

function jobFields({ draft, jobs }: Proposal, packJobs: boolean) {
  if (packJobs) {
    return html`<div><strong>Jobs</strong>
      <ul class="bullets">${draft.needs.map((need) => html`<li>${text(need)}</li>`)}</ul></div>`;
  }
  return html`<fieldset class="stack tight"><legend>Who does what (optional)</legend>
    <dd-draft-jobs .given=${jobs}></dd-draft-jobs></fieldset>`;
}

/** Leaves out the defaults that a draft has for programs. With `packJobs`, the pack's jobs cannot be edited. */
export function draftFields(proposal: Proposal, packJobs: boolean) {
  const { draft, missing, place } = proposal;
  return html`
    <label>Title${ask(proposal, "title", "What do you call it, in a few words?")}
      <input name="title" required pattern=".*\\S.*" autocomplete="off"
        value=${missing.includes("title") ? "" : draft.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>
      ${zoneField()}${whenFields(proposal, packJobs)}</fieldset>
    <label>Place (optional)<input name="place" autocomplete="off" value=${place} />
      <small>Everybody who has the room's link can read it.</small></label>
    <div class="stack tight">${keyed(draft.pack?.name, peopleFields(proposal))}
      <label class="choice">
        <input name="limit" type="checkbox" />No more than this can come</label></div>
    ${jobFields(proposal, packJobs)}
    <label>Note for the guests (optional)<textarea name="goal" rows="2" .value=${draft.goal}></textarea></label>`;
}
