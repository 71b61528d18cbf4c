// The plan: who does what and when, agreeing to it, and saying what is wrong with it.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { badge, card } from "../ui/layout.js";
import { plain, prose, text } from "../ui/text.js";
import { field } from "./actions.js";
import { answerButton } from "./consent.js";
import { nameOf, namesOf, panelButton, post, stepButton, type Context } from "./context.js";
import { lastHolder } from "./history.js";
import { jobList } from "./jobs.js";
import { asksFor, awaitsTime, holderOf, jobsOf, openPlans, organizes, ownerName, takesPart } from "./outline.js";
import type { Ask, Need, Plan, Room } from "./types.js";
import { needsPick, when } from "./when.js";

/** Who asks for a job, and what they give up for it if it is a swap of confirmed jobs. */
function request(context: Context, plan: Plan, need: Need) {
  const { room } = context;
  const [asker = "", holder] = [need.asked_by, lastHolder(context, need)];
  const given = holder && jobsOf(room).find((other) => lastHolder(context, other) === asker && holderOf(other, plan) === holder);
  return html`<p class="inset">${asker === room.mine.seat ? "You ask" : html`${nameOf(room, asker)} asks`} to take over “${prose(need.title)}”.
    ${given ? html`${nameOf(room, holder)} would do “${prose(given.title)}” instead.` : nothing}</p>`;
}

function proposal(context: Context, plan: Plan, several: boolean) {
  const { room } = context;
  const asks = asksFor(room, plan);
  // A request that was granted shows again when its job is planned anew.
  const asked = jobsOf(room).filter((need) => need.asked_by && need.asked_by === holderOf(need, plan) && need.asked_by !== lastHolder(context, need));
  const keep = asked.length > 0 ? answerButton(context, "plan", "Keep it as it was", asks.slice(0, 1), false) : nothing;
  return html`<div class="stack plan" role="group" aria-label=${plain(plan.label)}>
    ${several ? html`<h3>${text(plan.label)}</h3>` : nothing}
    ${asked.map((need) => request(context, plan, need))}${jobList(context, plan)}
    <p class="muted">${plan.accepted.length > 0 ? html`Agreed so far: ${namesOf(room, plan.accepted)}.` : "It holds once everybody has agreed."}</p>
    ${asks.length > 0 && !awaitsTime(room) ? [answerButton(context, "plan", "I agree", asks, true), keep] : nothing}</div>`;
}

function newJob(context: Context) {
  const { actions } = context;
  const add = actions.submit("new job", async (fields) => {
    await post(context, "/v1/room/jobs", { title: field(fields, "title") });
    context.show("");
  });
  return html`<form class="link-field" @submit=${add}><label>New job<input name="title" required autocomplete="off" data-panel /></label>
    <button class="primary" ?disabled=${actions.busy("new job")}>Add</button></form>${actions.error("new job")}`;
}

/** Only the last of these refuses the plan. The refusal of one request ends all that belong to it. */
function changes(context: Context, asks: Ask[]) {
  const { room } = context;
  return html`<div class="stack tight inset" tabindex="-1" data-panel><h3>${asks.length > 0 ? "What is wrong?" : "What do you want to change?"}</h3>
    ${panelButton(context, "answers", room.slots.length > 0 ? "Change my times or answers" : "Change my answers")}${panelButton(context, "jobs", "Take, refuse or swap a job")}
    ${organizes(room) ? [panelButton(context, "times", "Change the date"), panelButton(context, "new job", "Add a job")] : nothing}
    ${asks.length > 0 ? answerButton(context, "plan", "Split the jobs another way", asks.slice(0, 1), false) : nothing}
    ${organizes(room) ? nothing : html`<p class="muted">For another date or a new job, ask ${text(ownerName(room))} in the chat.</p>`}</div>`;
}

/** Why jobs are being planned again, for as long as they are. */
function reason(room: Room) {
  const { change } = room;
  if (!change || !room.needs.some(({ id, assignee, status }) => change.needs.includes(id) && !assignee && status !== "replaced")) return nothing;
  return html`<p class="muted">${change.seat === "host" ? nothing : html`${nameOf(room, change.seat)} made a change: `}${prose(change.text)}</p>`;
}

export function plan(context: Context) {
  const { room, actions, panel } = context;
  const open = openPlans(room);
  const asks = open.flatMap((one) => asksFor(room, one));
  const object = asks.length === 0 ? "Change something" : open.length > 1 ? "None of these" : "Not this plan";
  const body = html`${when(context)}${reason(room)}
    ${room.needs.length === 0 ? html`<p class="muted">The jobs appear once everybody is in.</p>` : nothing}
    ${open.length > 0 ? repeat(open, ({ id }) => id, (one) => proposal(context, one, open.length > 1)) : jobList(context)}
    ${room.phase === "ended" ? nothing : room.plan_notes.map((note) => html`<p class="inset">${prose(note)}</p>`)}
    ${takesPart(room) ? html`
      ${room.mine.objects && open.length === 0 && room.plan_notes.length > 0 ? stepButton(context, "plan", "Look again at the plans I turned down", "/v1/room/reconsider", {}) : nothing}
      ${panelButton(context, "changes", object)}${panel === "changes" ? changes(context, asks) : panel === "new job" ? newJob(context) : nothing}` : nothing}
    ${actions.error("plan")}`;
  return html`<div class=${asks.length > 0 || (needsPick(room) && organizes(room)) ? "turn" : ""}>${card("The plan", body, open.length > 0 ? badge("Not agreed yet", "warn") : undefined)}</div>`;
}

/** What everybody answered alike to a pack's private questions. */
export const common = ({ room }: Context) => room.sets.length === 0 ? nothing : card("In common", room.sets.map((set) => html`<div class="stack tight"><h3>${text(set.label)}</h3>
  ${set.values.length > 0 ? html`<ul class="shared">${set.values.map((value) => html`<li>${text(value)}</li>`)}</ul>` : html`<p>${set.count || "Nothing"} in common</p>`}</div>`));
