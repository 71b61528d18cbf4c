// Agreeing to the plan that the page shows, or to one of several.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { plain, prose, text } from "../ui/text.js";
import { answerButton, charterInWords, charterNews, charterToSign, signButton } from "./consent.js";
import { nameOf, namesOf, type Context } from "./context.js";
import { lastHolder } from "./history.js";
import { jobControls } from "./jobs.js";
import { asksFor, datedTitleOf, holderOf, jobsOf, labelOf, openPlans } from "./outline.js";
import type { Job, Place } from "./overview-types.js";
import { isHeldBy, jobName } from "./overview-words.js";
import { jobList } from "./overview.js";
import type { Need, Plan, Room } from "./types.js";

/** The refusal of one request ends all that belong to its plan. */
export function refuseButton(context: Context, label: string) {
  const [ask] = openPlans(context.room).flatMap((plan) => asksFor(context.room, plan));
  return ask ? answerButton(context, "plan", label, [ask], false) : nothing;
}

/** Who asks for a job, and what they give up for it if it is a swap of confirmed jobs. */
function request(context: Context, plan: Plan, need: Need) {
  const { room } = context;
  const asker = need.asked_by ?? "";
  const holder = lastHolder(context, need);
  const isGiven = (other: Need) => lastHolder(context, other) === asker && holderOf(other, plan) === holder;
  const given = holder && jobsOf(room).find(isGiven);
  const named = ({ id }: Need) => prose(datedTitleOf(room, id));
  return html`<p class="inset">
    ${asker === room.mine.seat ? "You ask" : html`${nameOf(room, asker)} asks`} to take over “${named(need)}”.
    ${given ? html`${nameOf(room, holder)} would do “${named(given)}” instead.` : nothing}</p>`;
}

/** A request that was granted stays on its job, and must not show again when that is planned anew. */
const requests = (context: Context, plan: Plan) => jobsOf(context.room)
  .filter((need) => need.asked_by && need.asked_by === holderOf(need, plan))
  .filter((need) => need.asked_by !== lastHolder(context, need))
  .map((need) => request(context, plan, need));

function jobsUnder(room: Room, plan: Plan): Job[] {
  const under = (place: Place): Place => {
    const seat = plan.jobs.find(({ need_id }) => need_id === place.need_id)?.seat;
    if (seat === undefined) return place.state === "proposed" ? { ...place, state: "open", seat: "" } : place;
    const booked = seat === place.seat ? place.booked : undefined;
    return { ...place, state: "proposed", seat, name: seat && labelOf(room, seat), booked };
  };
  return room.overview.jobs.map((job) => ({ ...job, places: job.places.map(under) }));
}

/** A room that programs drive can propose several plans, of which the overview has only one. */
export function alternatives(context: Context) {
  const { room } = context;
  const plans = openPlans(room);
  if (plans.length < 2) return undefined;
  return repeat(plans, ({ id }) => id, (plan, i) => {
    const asks = room.overview.state === "choosing" ? [] : asksFor(room, plan);
    return html`<div class="stack plan" role="group" aria-label=${plain(plan.label)}>
      <h3>${text(plan.label)}</h3>${requests(context, plan)}
      ${jobList(jobsUnder(room, plan), room.mine.seat, i === 0 ? (job) => jobControls(context, job) : undefined)}
      ${plan.accepted.length > 0 ? html`<p class="muted">Agreed so far: ${namesOf(room, plan.accepted)}.</p>` : nothing}
      ${asks.length > 0 ? answerButton(context, "plan", "I agree", asks, true) : nothing}</div>`;
  });
}

function charterTerms(context: Context) {
  if (!charterToSign(context.room)) return nothing;
  const { company, terms } = charterInWords(context);
  return html`<div class="muted">${text(charterNews(context))} You agree to plan this ${company}. ${terms}</div>`;
}

/** One tap signs the charter, the plan and the viewer's own jobs, as far as they are open. */
export function agreement(context: Context) {
  const { room } = context;
  const { you, jobs, digest } = room.overview;
  const [plan, ...others] = openPlans(room);
  if (others.length > 0 && !charterToSign(room)) return nothing;
  const asked = plan ? requests(context, plan) : [];
  if (you.next !== "agree") return asked;
  const own = jobs.filter((job) => isHeldBy(job, you.seat));
  const titles = own.map((job, i) => html`${i > 0 ? ", " : ""}<strong>${prose(jobName(job))}</strong>`);
  return html`${asked}${own.length > 0 ? html`<p>The others will count on you for: ${titles}</p>` : nothing}
    ${charterTerms(context)}
    ${signButton(context, "plan", "I agree", "/v1/room/agree", [{ digest }], { style: "primary" })}
    ${asked.length > 0 ? refuseButton(context, "Keep it as it was") : nothing}`;
}
