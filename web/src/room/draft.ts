// The fields of a draft. What was read from the goal is filled in, and the rest is empty and asked for.
import { html, nothing } from "lit";
import { text } from "../ui/text.js";
import { field, within } from "./actions.js";
import { pickedTimes } from "./time-picker.js";
import { endOfDay, today } from "./times.js";
import type { Draft, Missing, Proposal } from "./types.js";

const maxTitle = 60;
const maxJobs = 12;

function jobsIn(fields: FormData): string[] {
  const lines = field(fields, "needs").split("\n").map((line) => line.replace(/^\s*[-*•](\s|$)/, "").trim());
  const jobs = [...new Set(lines.filter(Boolean))];
  if (jobs.length === 0) throw new Error("List at least one job.");
  if (jobs.length > maxJobs) throw new Error(`There are ${jobs.length} jobs, and a room starts with up to ${maxJobs}. Combine some.`);
  return jobs;
}

/** The draft as the form has it. Without a deadline, the room stays open until its event has passed. */
export const edited = (draft: Draft, fields: FormData, form: HTMLFormElement): Draft => ({
  ...draft,
  title: within(maxTitle, "The title", field(fields, "title")),
  times: pickedTimes(form),
  roles: draft.roles.map((role, i) => ({ ...role, count: Number(field(fields, `role${i}`)) })),
  needs: fields.has("needs") ? jobsIn(fields) : draft.needs,
  deadline: fields.has("deadline") ? endOfDay(field(fields, "deadline")) : "",
});

/** Leaves out the defaults that a draft has for programs. The jobs that a pack brings cannot be edited. */
export function draftFields({ draft, missing }: Proposal, packJobs: boolean) {
  const lacks = (part: Missing) => missing.includes(part);
  const ask = (part: Missing, question: string) => (lacks(part) ? html`<small class="asked">${question}</small>` : nothing);
  const deadline = html`<label>Keep the room open until<input name="deadline" type="date" required min=${today()} value=${draft.deadline.slice(0, 10)} /></label>`;
  const several = draft.roles.length > 1;
  return html`
    <label>Title${ask("title", "What do you call it, in a few words?")}<input name="title" required autocomplete="off" value=${lacks("title") ? "" : draft.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>
      ${lacks("time") ? ask("time", "The day is not clear from your text. When is it?") : ask("hour", "At what time? Or tick “All day”.")}
      <dd-room-time-picker .given=${lacks("time") ? undefined : draft.times} .askHour=${lacks("hour")} .otherwise=${deadline}></dd-room-time-picker></fieldset>
    <div class="fields-row">${draft.roles.map((role, i) => {
      const unknown = lacks("people") && (!several || i === 1);
      return html`<label><span>People${several ? html`: ${text(role.label)}` : ", including you"}</span>${unknown ? ask("people", "How many are you?") : nothing}
        <input name="role${i}" type="number" required min=${i === 0 ? 1 : 0} max="64" value=${unknown ? "" : role.count} /></label>`;
    })}</div>
    ${packJobs ? html`<div><strong>Jobs</strong><ul class="bullets">${draft.needs.map((need) => html`<li>${text(need)}</li>`)}</ul></div>`
      : html`<label>Jobs, one on each line${ask("jobs", "No jobs were found in your text. What needs doing?")}
        <textarea name="needs" required rows=${Math.max(3, draft.needs.length + 1)} .value=${lacks("jobs") ? "" : draft.needs.join("\n")}></textarea></label>`}`;
}
