// What the page adds to a job of the overview: its notes, and the steps that move it.
import { html, nothing } from "lit";
import { plain, prose, text } from "../ui/text.js";
import { owesAnswer } from "./answer.js";
import { signButton } from "./consent.js";
import { namesOf, panelButton, stepButton, type Context } from "./context.js";
import { jobForm, ownerSteps } from "./organizing.js";
import { canAnswer, doubtOf, isHelpers, memberAt, needsOf, organizes, takesPart } from "./outline.js";
import type { Job, Place, Want } from "./overview-types.js";
import { freePlaces, holderName } from "./overview-words.js";
import { redoButton, sharedResult } from "./results.js";
import type { Room } from "./types.js";

const movable = (job: Job) => job.places.filter(({ state }) => state === "proposed" || state === "agreed");

const isMine = (room: Room, job: Job) => job.places.some(({ seat }) => seat === room.mine.seat);

/** Taking a job can sign, for somebody who is counted in. */
const wantButton = (context: Context, job: Job, label: string, want: Want, style = "") =>
  signButton(context, job.id, label, "/v1/room/answer", [{ jobs: { [job.id]: want } }], {
    about: plain(job.title),
    style,
  });

const placeButton = (context: Context, job: Job, label: unknown, body: object) =>
  stepButton(context, job.id, html`<span>${label}</span>`, "/v1/room/job", body, { about: plain(job.title) });

/** The ways to get a place that somebody else has. */
function requests(context: Context, job: Job, theirs: Place) {
  const { room } = context;
  const holder = text(holderName(theirs));
  const takeOver = placeButton(context, job, html`Take over from ${holder}`, { need_id: theirs.need_id, want: "take" });
  if (memberAt(room, theirs.seat)?.kind !== "person") return takeOver;
  const swaps = room.overview.jobs.map((other) => {
    const own = movable(other).find(({ seat }) => seat === room.mine.seat);
    const label = html`Swap for “${prose(other.title)}” with ${holder}`;
    return own && placeButton(context, job, label, { need_id: own.need_id, want: "swap", for: theirs.need_id });
  });
  return [takeOver, swaps];
}

function steps(context: Context, job: Job) {
  const { room } = context;
  const needs = needsOf(room, job);
  const redo = needs.filter(({ status }) => status === "done").map((need) => redoButton(context, job.id, need));
  if (job.places.every(({ state }) => state === "done")) return redo;
  const wish = room.overview.you.jobs[job.id] ?? (job.time ? "refuse" : "any");
  const free = freePlaces(job).length > 0;
  const contested = takesPart(room) && !free && !isMine(room, job) ? movable(job) : [];
  const helped = room.model && room.seats.some(({ kind, owner }) => kind === "helper" && !owner);
  const forHelper = helped && needs.find((need) => need.status !== "done" && !isHelpers(room, need));
  return [
    free && !isMine(room, job) ? wantButton(context, job, "I'll do it", "take") : nothing,
    wish === "any" ? nothing : wantButton(context, job, "Only if needed", "any"),
    wish === "refuse" && !isMine(room, job) ? nothing : wantButton(context, job, "I can't", "refuse"),
    contested.map((place) => requests(context, job, place)),
    forHelper
      ? placeButton(context, job, "Have an AI helper write a draft", { need_id: forHelper.id, want: "helper" })
      : nothing,
    redo,
  ];
}

function stepsPanel(context: Context, job: Job) {
  const { room } = context;
  const refusers = [...new Set(needsOf(room, job).flatMap((need) => need.refusers))];
  const focused = context.panel !== "jobs" || job.id === room.overview.jobs[0]?.id;
  return html`${refusers.length > 0 ? html`<small class="muted below">${namesOf(room, refusers)} can't</small>` : nothing}
    <div class="actions below" tabindex="-1" ?data-panel=${focused}>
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
  const wanting = !open && room.overview.state !== "answering" && freePlaces(job).length > 0 && !isMine(room, job);
  const toggle = panelButton(context, `job ${job.id}`, "Change", { style: "quiet", about: plain(job.title) });
  return html`${wanting ? wantButton(context, job, "I'll do it", "take", "small") : nothing}
    ${panel === "jobs" ? nothing : toggle}${jobNotes(context, job)}
    ${open ? stepsPanel(context, job) : nothing}${actions.error(job.id)}`;
}
