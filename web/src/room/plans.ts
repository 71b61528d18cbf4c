// The room's overview on its page, with the ways to agree to it and to change it.
import { html, nothing } from "lit";
import { card } from "../ui/layout.js";
import { prose, text } from "../ui/text.js";
import { agreement, alternatives, refuseButton } from "./agreeing.js";
import { formListsAllJobs, isAnswering } from "./answer.js";
import { answerButton } from "./consent.js";
import { nameOf, panelButton, stepButton, type Context } from "./context.js";
import { limitForm } from "./head-count.js";
import { jobControls, jobNotes } from "./jobs.js";
import { jobForm, noteForm, placeForm, planNow, titleForm } from "./organizing.js";
import { canAnswer, openPlans, organizes, ownerName } from "./outline.js";
import { overviewCard } from "./overview.js";
import type { Room } from "./types.js";
import { dateForm, poll } from "./when.js";

/** A guest who is asked to agree changes things to object. The organizer has other reasons too. */
const mayObject = (room: Room) => room.overview.you.next === "agree" && !organizes(room);

/** Only jobs that their holders did not choose, such as those of agents, can be split another way. */
const isAuctioned = (room: Room) => openPlans(room).flatMap(({ jobs }) => jobs)
  .some(({ need_id, seat }) => !room.needs.find(({ id }) => id === need_id)?.takers.includes(seat));

function changes(context: Context) {
  const { room } = context;
  const { jobs, place } = room.overview;
  const charter = room.mine.asks.filter(({ kind }) => kind === "charter");
  const forOwner = [
    panelButton(context, "title", "Correct the title"),
    panelButton(context, "note", "Change the note for the guests"),
    panelButton(context, "times", "Change the date"),
    panelButton(context, "place", place ? "Change the place" : "Set the place"),
    panelButton(context, "new job", "Add a job"),
    panelButton(context, "limit", "Limit how many can come"),
  ];
  const forGuest = html`${charter.length > 0 ? answerButton(context, "plan", "Count me out", charter, false) : nothing}
    <p class="muted">For another date or a new job, ask ${text(ownerName(room))} in the chat.</p>`;
  return html`<div class="stack tight inset" tabindex="-1" data-panel>
    <h3>${mayObject(room) ? "What is wrong?" : "What do you want to change?"}</h3>
    ${panelButton(context, "answers", "Change my answer")}
    ${jobs.length > 0 ? panelButton(context, "jobs", "Change a job") : nothing}
    ${isAuctioned(room) ? refuseButton(context, "Split the jobs another way") : nothing}
    ${organizes(room) ? forOwner : forGuest}</div>`;
}

const panels: Record<string, (context: Context) => unknown> = {
  changes,
  title: titleForm,
  note: noteForm,
  times: dateForm,
  place: placeForm,
  "new job": jobForm,
  limit: limitForm,
};

/** Why jobs are being planned again, for as long as they are. */
function reason(room: Room) {
  const { change } = room;
  if (!change || !room.needs.some(({ id, assignee, status }) => change.needs.includes(id) && !assignee && status !== "replaced")) return nothing;
  return html`<p class="muted">${change.seat === "host" ? nothing : html`${nameOf(room, change.seat)} made a change: `}${prose(change.text)}</p>`;
}

function footer(context: Context) {
  const { room, actions, panel } = context;
  if (!canAnswer(room)) return nothing;
  const plans = openPlans(room).length;
  const objection = plans > 1 ? "None of these" : "Not this plan";
  const stuck = room.mine.objects && plans === 0 && room.plan_notes.length > 0;
  return html`${reason(room)}${isAnswering(context) ? nothing : [agreement(context), planNow(context)]}
    ${stuck ? stepButton(context, "plan", "Look again at the plans I turned down", "/v1/room/reconsider", {}) : nothing}
    ${actions.error("plan")}
    ${panelButton(context, "changes", mayObject(room) ? objection : "Change something")}
    ${panels[panel]?.(context)}`;
}

export function plan(context: Context) {
  const { room, panel } = context;
  const { overview } = room;
  const answering = isAnswering(context);
  // The answer form lists the jobs with their people. The owner can correct them before answering.
  const correcting = panel === "jobs" || panel.startsWith("edit ");
  const shown = overviewCard(overview, {
    belowTime: poll(context),
    jobs: formListsAllJobs(context) && !correcting ? nothing : alternatives(context),
    afterJob: (job) => (answering && !correcting ? jobNotes : jobControls)(context, job),
    footer: answering && !organizes(room) ? nothing : footer(context),
  });
  return html`<div class=${overview.you.next && !answering ? "turn" : ""}>${shown}</div>`;
}

/** What everybody answered alike to a pack's private questions. */
export const common = ({ room }: Context) => room.sets.length === 0 ? nothing : card("In common", room.sets.map((set) => html`<div class="stack tight"><h3>${text(set.label)}</h3>
  ${set.values.length > 0 ? html`<ul class="shared">${set.values.map((value) => html`<li>${text(value)}</li>`)}</ul>` : html`<p>${set.count || "Nothing"} in common</p>`}</div>`));
