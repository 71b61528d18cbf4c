// Draws a room's overview, for the room's page, the link's page and the MCP App. It calls no route.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { icon } from "../ui/icons.js";
import { badge, card } from "../ui/layout.js";
import { plain, prose, text } from "../ui/text.js";
import type { GuestNote, Job, Overview, Place } from "./overview-types.js";
import {
  attendance, eventTime, holderName, noteHeading, placesLeft, takenPlaces, vacancy, whenInWords,
} from "./overview-words.js";
import { localTime, timeInWords, viewersTime } from "./times.js";

export { overviewStyles } from "./overview-styles.js";
export { pollTable } from "./poll-table.js";

/** Where a page adds its own controls. */
export interface Controls {
  belowTime?: unknown;
  afterJob?: (job: Job) => unknown;
  /** Stands in for the list of jobs. */
  jobs?: unknown;
  footer?: unknown;
}

const marks: Record<Place["state"], unknown> = {
  open: nothing,
  wanted: html`<small>signed up</small>`,
  proposed: html`<small>proposed</small>`,
  agreed: html`<span class="good toned" title="Confirmed">${icon("check")}<span class="sr-only">Confirmed</span></span>`,
  done: badge("Done", "good"),
};

/** Neighbours in the same state share one mark. */
function holder(place: Place, viewer: string, next?: Place) {
  const continued = next?.state === place.state && !place.booked;
  const name = html`${text(holderName(place))}${place.seat && place.seat === viewer ? " (you)" : ""}`;
  return html`<span class="taken"><span><span class="holder">${name}</span>${continued ? "," : ""}</span>
    ${continued ? nothing : marks[place.state]}
    ${place.booked ? html`<small>for ${timeInWords(place.booked)}</small>` : nothing}</span>`;
}

/** A job's own time, its people and its free places. Without a viewer, nobody is named. */
export function jobFacts(job: Job, viewer?: string) {
  const taken = takenPlaces(job);
  const holders = viewer === undefined ? [] : taken.map((place, i) => holder(place, viewer, taken[i + 1]));
  const rest = vacancy(job) || (holders.length === 0 && "Taken");
  return html`${job.time ? html`<div class="muted">${timeInWords(job.time)}</div>` : nothing}
    <div class="holders">${holders}${rest ? html`<span class="muted">${holders.length > 0 ? "· " : ""}${rest}</span>` : nothing}</div>`;
}

export function jobList(jobs: Job[], viewer?: string, afterJob?: Controls["afterJob"]) {
  if (jobs.length === 0) return nothing;
  const row = (job: Job) => html`<li aria-label=${plain(job.title)}>
    <div><div class="job"><strong>${prose(job.title)}</strong></div>${jobFacts(job, viewer)}</div>
    ${afterJob?.(job)}</li>`;
  return html`<ul class="job-list" aria-label="Who does what">${repeat(jobs, ({ id }) => id, row)}</ul>`;
}

export function timeAndPlace(event: Pick<Overview, "when" | "times" | "jobs" | "place">) {
  const time = eventTime(event);
  const own = time && viewersTime(time);
  return html`<div class="event">
    <p class="when">${icon("clock")}
      <span>${whenInWords(event, localTime)}${own ? html` <small>${own}</small>` : nothing}</span></p>
    ${event.place ? html`<p class="where">${icon("pin")}${prose(event.place)}</p>` : nothing}</div>`;
}

export const guestNote = (note?: GuestNote) => note && html`<div class="inset" role="note">
  <small class="muted">${noteHeading(note)}</small><p class="prose">${prose(note.text)}</p></div>`;

const whoComes = (overview: Overview) => html`<div class="attendance">
  ${attendance(overview).map(([heading, names, heads]) => html`<p>
    <span class="muted">${heading}${heads > Math.min(3, names.length) ? ` (${heads})` : ""}:</span>
    ${names.map((name, i) => [i > 0 ? ", " : "", text(name)])}</p>`)}
  ${overview.limit ? html`<p class="muted">${placesLeft(overview)}</p>` : nothing}</div>`;

/** The time, the place, who does what, and who comes. */
export function overviewCard(overview: Overview, controls: Controls = {}) {
  const { jobs, notes, state, you } = overview;
  const body = html`${timeAndPlace(overview)}${controls.belowTime}${guestNote(overview.guest_note)}
    ${controls.jobs ?? jobList(jobs, you.seat, controls.afterJob)}
    ${notes.map((note) => html`<p class="plan-note">${prose(note)}</p>`)}
    ${whoComes(overview)}${controls.footer}`;
  return card("The plan", body, state === "deciding" ? badge("Not agreed yet", "warn") : undefined);
}
