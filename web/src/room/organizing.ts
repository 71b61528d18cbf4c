// What only the owner changes in the plan: its jobs, title, note and place, and when planning begins.
import { html, nothing } from "lit";
import { plain } from "../ui/text.js";
import { field, within } from "./actions.js";
import { actionButton, panelButton, panelForm, post, stepButton, type Context } from "./context.js";
import { maxGoal, maxPlace, maxTitle } from "./draft.js";
import { ownTimeHint, type JobDraft, type JobEditor } from "./job-editor.js";
import { organizes } from "./outline.js";
import type { Job } from "./overview-types.js";
import { eventZone } from "./overview-words.js";
import { commonDay, toRow } from "./time-row.js";
import { endOf } from "./times.js";
import type { Room } from "./types.js";
import { zoneField } from "./zone-field.js";

const draftOf = ({ title, everybody, places, time }: Job): JobDraft => ({
  title,
  everybody,
  places: everybody ? undefined : places.length,
  time: time && { start: time.start, end: endOf(time), all_day: time.all_day, zone: time.zone },
});

/** Corrects a job, or adds one. */
export function jobForm(context: Context, job?: Job) {
  const save = (_: FormData, form: HTMLFormElement) => {
    const editor = form.querySelector<JobEditor>("dd-job-editor");
    return post(context, "/v1/room/jobs", { ...editor?.value, job_id: job?.id });
  };
  const { overview } = context.room;
  const { when, times } = overview;
  const zone = job?.time ? job.time.zone : eventZone(overview);
  const eventDay = () => commonDay((when ? [when] : times).map(toRow));
  const fields = html`<dd-job-editor .job=${job && draftOf(job)} .eventDay=${eventDay}
    .zoneField=${zoneField(zone)}></dd-job-editor>
    ${job?.time ? nothing : ownTimeHint}
    ${job && html`<small class="muted">With a new title or time, those who have the job are asked again.</small>`}`;
  return panelForm(context, job ? "Save the job" : "Add the job", fields, save);
}

export function ownerSteps(context: Context, job: Job) {
  if (!organizes(context.room)) return nothing;
  const about = plain(job.title);
  const remove = async () => {
    if (!confirm(`Remove “${about}” from the plan, for everybody?`)) return;
    await post(context, "/v1/room/jobs", { job_id: job.id, remove: true });
    context.show("");
  };
  return [
    panelButton(context, `edit ${job.id}`, "Correct the job", { about }),
    actionButton(context, job.id, "Remove the job", remove, { about, style: "danger" }),
  ];
}

export function titleForm(context: Context) {
  const input = html`<label>Title<input name="title" required autocomplete="off" value=${context.room.title} /></label>`;
  return panelForm(context, "Save the title", input, (fields) =>
    post(context, "/v1/room/title", { title: within(maxTitle, "The title", field(fields, "title")) }));
}

export function noteForm(context: Context) {
  const input = html`<label>Note for the guests
    <textarea name="note" rows="3" .value=${context.room.overview.guest_note?.text ?? ""}></textarea>
    <small>Everybody who has the room's link can read it. Earlier notes are not erased.</small></label>`;
  return panelForm(context, "Save the note", input, (fields) =>
    post(context, "/v1/room/note", { note: within(maxGoal, "The note", field(fields, "note")) }));
}

export function placeForm(context: Context) {
  const input = html`<label>Place<input name="place" autocomplete="off" value=${context.room.overview.place} /></label>`;
  return panelForm(context, "Save the place", input, (fields) =>
    post(context, "/v1/room/place", { place: within(maxPlace, "The place", field(fields, "place")) }));
}

/** Whether the room waits for people or answers, and the viewer can end that wait. */
export const canPlanNow = (room: Room) => organizes(room) && room.overview.state === "answering";

export function planNow(context: Context) {
  const { room, actions } = context;
  if (!canPlanNow(room)) return nothing;
  const helped = room.model && room.begin.can && (room.open_ended || room.begin.open_seats > 0);
  const alone = room.overview.people.filter(({ answered }) => answered).length < 2;
  const button = (label: string, helpers: boolean) => stepButton(context, "begin", label, "/v1/room/begin",
    { now: true, helpers }, { style: helpers || alone ? "" : "primary" });
  return html`<div class="stack tight">
    ${button("Plan now", false)}${helped ? button("Plan with AI helpers too", true) : nothing}
    <small class="muted">
      ${alone ? "So far, the plan would have only you." : "It goes on with those who have answered."} The others can still answer.
      ${helped ? "AI helpers can write drafts for you. They cannot do anything in the real world." : ""}</small>
    ${actions.error("begin")}</div>`;
}
