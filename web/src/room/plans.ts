// The plans side by side: the viewer's own part of each, and its totals.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { bar } from "../ui/charts.js";
import { words } from "../ui/format.js";
import { badge, card } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { fold } from "./aside.js";
import { answerButton, expiry, turn } from "./consent.js";
import { minutes, namesOf, term, titleOf, type Context } from "./context.js";
import type { Ask, Plan, Proposed } from "./types.js";

interface Measure {
  name: string;
  /** One value for each plan. Less is better. */
  values: number[];
  format: (value: number) => string;
}

const ownMinutes = (plan: Plan) => plan.assignments.reduce((sum, given) => sum + given.minutes, 0);

/** What the plans are compared by. The planner's further scores are in the proposal, and are shown where they differ. */
function measuresOf({ room: { plans }, state }: Context): Measure[] {
  const proposed = Object.values(state.events ?? {}).flatMap(({ type, payload }) => (type === "coalition.propose" ? ((payload as Proposed).plans ?? []) : []));
  const scores = (key: string) => plans.map(({ id }) => proposed.findLast(({ plan_id }) => plan_id === id)?.objective_scores?.[key] ?? NaN);
  const further: Measure[] = [
    { name: "Largest share", values: scores("max_share_ratio"), format: (hours) => minutes(Math.round(hours * 60)) },
    { name: "Effort", values: scores("total_effort"), format: (points) => `${points} points` },
  ];
  return [
    { name: "Your time", values: plans.map(ownMinutes), format: minutes },
    { name: "Time in all", values: plans.map((plan) => plan.minutes), format: minutes },
    ...further.filter(({ values }) => values.every(Number.isFinite) && new Set(values).size > 1),
  ];
}

function measure({ name, values, format }: Measure, at: number) {
  const [value = 0, least, most] = [values[at], Math.min(...values), Math.max(...values)];
  const best = value === least && least < most;
  return html`<div><dt>${name}</dt><dd><strong>${format(value)}</strong>${best ? html` <span class="least">least</span>` : nothing}
    ${values.length > 1 ? bar([[value, best ? "good" : "accent"]], most) : nothing}</dd></div>`;
}

function column(context: Context, plan: Plan, measures: unknown, ask?: Ask) {
  const { room } = context;
  const accepted = plan.accepted.includes(room.mine.seat);
  return html`<li class="plan ${plan.chosen ? "chosen" : ""}" aria-label=${plain(plan.label)}>
    <div class="row"><h3 class="grow">${text(plan.label)}</h3>${plan.chosen ? badge("Chosen", "good") : accepted ? badge("You accepted", "accent") : nothing}</div>
    <dl class="measures">${measures}</dl>
    <div><h4>Your part</h4>${plan.assignments.length === 0 ? html`<p class="muted">Nothing</p>` : html`<ul class="part">${plan.assignments.map((given) =>
      html`<li><span class="grow job">${text(titleOf(room, given.need_id))}</span><span class="muted">${minutes(given.minutes)}</span></li>`)}</ul>`}</div>
    <div class="stack tight verdict">${ask ? answerButton(context, "plan", "Accept this plan", { interrupt_id: ask.interrupt_id, consent: true }, plain(plan.label)) : nothing}
      <p class="muted">${plan.accepted.length > 0 ? html`Accepted by ${namesOf(room, plan.accepted)}` : "Nobody has accepted it"}</p></div>
  </li>`;
}

/** Once a plan is chosen, they fold away. */
export function plans(context: Context) {
  const { room, actions } = context;
  const notes = room.plan_notes.map((note) => html`<p class="muted">${text(note)}</p>`);
  const title = text(words(term(room, "plan")));
  if (room.plans.length === 0) return notes.length > 0 ? card(title, notes) : nothing;
  const open = room.mine.asks.filter(({ kind }) => kind === "plan");
  const measures = measuresOf(context);
  const columns = html`<ul class="plans" data-count=${room.plans.length}>${repeat(room.plans, ({ id }) => id, (plan, i) =>
    column(context, plan, measures.map((one) => measure(one, i)), open.find(({ subject }) => subject === plan.id)))}</ul>
    ${measures.some(({ name }) => name === "Effort") ? html`<p class="muted">Effort counts 1 point for a job that its person prefers, and up to 3 for others.</p>` : nothing}${notes}`;
  if (room.phase !== "decide" && open.length === 0) return fold(title, columns);
  const accepted = room.plans.some((plan) => plan.accepted.includes(room.mine.seat));
  // The refusal of one plan ends them all, and the host plans again.
  const decline = open[0] && answerButton(context, "plan", accepted ? "Ask for new plans" : room.plans.length > 1 ? "None of these" : "Decline", { interrupt_id: open[0].interrupt_id, consent: false });
  return (open.length > 0 && !accepted ? turn : card)(title, html`
    <p class="muted">Each person sees only their own part. ${room.plans.length > 1 ? "Accept every plan that suits you: the first that all who decide have accepted is chosen." : "The plan is chosen when all who decide have accepted it."}</p>
    ${columns}${actions.error("plan")}${decline ? html`<div class="actions">${decline}</div>` : nothing}`, expiry(open[0]));
}
