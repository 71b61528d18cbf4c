// What the page adds to a job of the overview: its notes, and the steps that move it.
import { html, nothing } from "lit";
import { plain, text } from "../ui/text.js";
import { owesAnswer } from "./answer.js";
import { signButton } from "./consent.js";
import { panelButton, stepButton, type Context } from "./context.js";
import { jobForm, ownerSteps } from "./organizing.js";
import { canAnswer, doubtOf, isHelpers, myself, needsOf, organizes, takesPart } from "./outline.js";
import type { Answer, Job, Place, Want } from "./overview-types.js";
import { freePlaces, holderName, jobName } from "./overview-words.js";
import { redoButton, sharedResult } from "./results.js";
import type { Room } from "./types.js";

const movable = (job: Job) => job.places.filter(({ state }) => state === "proposed" || state === "agreed");

const isMine = (room: Room, job: Job) => job.places.some(({ seat }) => seat === room.mine.seat);

const isOnOffer = (room: Room, job: Job) => freePlaces(job).length > 0 && !isMine(room, job)
  && (!myself(room)?.waiting || job.apart);

/** Taking a job can sign, for somebody who is counted in. */
function wantButton(context: Context, job: Job, label: string, want: Want, style = "") {
  const answer: Answer = { jobs: { [job.id]: want }, only_chosen: true };
  return signButton(context, job.id, label, "/v1/room/answer", [answer], { about: plain(jobName(job)), style });
}

const placeButton = (context: Context, job: Job, label: unknown, body: object) =>
  stepButton(context, job.id, html`<span>${label}</span>`, "/v1/room/job", body, { about: plain(jobName(job)) });

const takeOverButton = (context: Context, job: Job, theirs: Place) =>
  placeButton(context, job, html`Take over from ${text(holderName(theirs))}`,
    { need_id: theirs.need_id, want: "take" });

/** A guest asks only for a place whose holder can say no, which somebody who does not decide cannot. */
const mayAskFor = (room: Room, place: Place) =>
  organizes(room) || room.overview.people.find(({ seat }) => seat === place.seat)?.decides !== false;

function steps(context: Context, job: Job) {
  const { room } = context;
  const needs = needsOf(room, job);
  const redo = needs.filter(({ status }) => status === "done").map((need) => redoButton(context, job.id, need));
  if (job.places.every(({ state }) => state === "done")) return redo;
  const taken = isMine(room, job) || room.overview.you.jobs[job.id] === "take";
  const free = freePlaces(job).length > 0;
  const contested = takesPart(room) && !myself(room)?.waiting && !free && !taken ? movable(job) : [];
  const helped = room.model && room.seats.some(({ kind, owner }) => kind === "helper" && !owner);
  const forHelper = helped && needs.find((need) => need.status !== "done" && !isHelpers(room, need));
  return [
    taken ? wantButton(context, job, "Give it back", "refuse") : nothing,
    ...contested.filter((place) => mayAskFor(room, place)).map((place) => takeOverButton(context, job, place)),
    forHelper
      ? placeButton(context, job, "Have an AI helper write a draft", { need_id: forHelper.id, want: "helper" })
      : nothing,
    ...redo,
  ];
}

function stepsPanel(context: Context, job: Job) {
  const { room } = context;
  const focused = context.panel !== "jobs" || job.id === room.overview.jobs[0]?.id;
  return html`<div class="actions below" tabindex="-1" ?data-panel=${focused}>
    ${owesAnswer(room) ? nothing : steps(context, job)}${ownerSteps(context, job)}</div>`;
}

export function jobNotes(context: Context, job: Job) {
  return needsOf(context.room, job).map((need) => html`
    ${need.recheck ? html`<p class="asked job below">${doubtOf(need)}</p>` : nothing}
    ${sharedResult(context, need, job.places.length > 1)}`);
}

export function jobControls(context: Context, job: Job) {
  const { room, panel, actions } = context;
  if (!canAnswer(room) || (job.everybody && !organizes(room))) return jobNotes(context, job);
  if (panel === `edit ${job.id}`) return html`<div class="below">${jobForm(context, job)}</div>`;
  const open = panel === "jobs" || panel === `job ${job.id}`;
  const changeable = organizes(room) || steps(context, job).some((step) => step !== nothing);
  const toggle = panelButton(context, `job ${job.id}`, "Change", { style: "quiet", about: plain(jobName(job)) });
  return html`${isOnOffer(room, job) && !owesAnswer(room) ? wantButton(context, job, "I'll do it", "take", "small") : nothing}
    ${panel !== "jobs" && changeable ? toggle : nothing}${jobNotes(context, job)}
    ${open ? stepsPanel(context, job) : nothing}${actions.error(job.id)}`;
}
