// The viewer's consent requests. The page builds these cards itself: no tree from the host can give consent.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { dateTime, words } from "../ui/format.js";
import { badge, card, facts } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { step } from "./api.js";
import { avatar, minutes, nameOf, namesOf, stepButton, term, titleOf, type Context } from "./context.js";
import type { Ask, Charter, Plan } from "./types.js";

const answers = "/v1/agent/answers";

export const turn = (title: unknown, body: unknown, aside?: unknown) => html`<div class="turn">${card(title, body, aside)}</div>`;

const expiry = (ask?: Ask) => (ask?.expires ? html`<span class="muted">${timeLeft(Date.parse(ask.expires))}</span>` : undefined);

function charterTerms({ room, state }: Context) {
  const charters = Object.values(state.events ?? {}).filter(({ type }) => type === "coalition.charter").sort((a, b) => a.seq - b.seq);
  const charter = charters.at(-1)?.payload as Partial<Charter> | undefined;
  return facts([
    ["Goal", text(room.goal)],
    ["Deadline", dateTime(Date.parse(charter?.deadline ?? room.closes))],
    ["Who decides", charter?.deciders && namesOf(room, charter.deciders)],
    ["Pack", room.pack && text(room.pack)],
    ["Rules", charter?.rules?.length ? html`<ul class="bullets">${charter.rules.map((rule) => html`<li>${text(rule)}</li>`)}</ul>` : undefined],
  ]);
}

const wording: Record<string, [title: string, yes: string]> = {
  charter: ["Sign the charter", "Sign"],
  commitment: ["Will you take this on?", "I will do it"],
  tension_option: ["A conflict needs your decision", "Accept"],
};

function askCard(context: Context, ask: Ask) {
  const [title, yes] = wording[ask.kind] ?? ["Your consent is needed", "Accept"];
  const answer = (label: unknown, consent: boolean, choice?: string) =>
    stepButton(context, ask.interrupt_id, label, answers, { interrupt_id: ask.interrupt_id, consent, choice }, consent ? "primary" : "", plain(ask.message));
  return turn(title, html`${ask.kind === "charter" ? charterTerms(context) : html`<p>${text(ask.message)}</p>`}${context.actions.error(ask.interrupt_id)}
    <div class="actions">${ask.options?.length ? ask.options.map((option) => answer(text(option.label), true, option.id)) : answer(yes, true)}${answer("Decline", false)}</div>`, expiry(ask));
}

/** Every request but those for the plans shown side by side. A new request gets new buttons. */
export const asks = (context: Context) => repeat(
  context.room.mine.asks.filter((ask) => !context.room.plans.some(({ id }) => ask.kind === "plan" && id === ask.subject)),
  (ask) => ask.interrupt_id, (ask) => askCard(context, ask));

function planColumn(context: Context, plan: Plan, ask?: Ask) {
  const { room } = context;
  const own = plan.assignments.filter(({ seat }) => seat === room.mine.seat).reduce((sum, { minutes }) => sum + minutes, 0);
  return html`<li class="plan ${plan.chosen ? "chosen" : ""}">
    <div class="row"><h3 class="grow">${text(plan.label)}</h3>${plan.chosen ? badge("Chosen", "good") : nothing}</div>
    <p class="muted">${minutes(plan.minutes)} in all · ${own > 0 ? html`<strong>${minutes(own)} for you</strong>` : "nothing for you"}</p>
    <ul class="rows">${plan.assignments.map((given) => html`<li>${avatar(room, given.seat)}
      <span class="grow">${text(titleOf(room, given.need_id))}<small>${given.seat === room.mine.seat ? "You" : nameOf(room, given.seat)} · ${minutes(given.minutes)}</small></span></li>`)}</ul>
    ${plan.accepted.length > 0 ? html`<p class="muted">Accepted by ${namesOf(room, plan.accepted)}</p>` : nothing}
    ${ask ? stepButton(context, "plan", "Accept this plan", answers, { interrupt_id: ask.interrupt_id, consent: true }, "primary", plain(plan.label)) : nothing}
  </li>`;
}

/** The plans side by side. Once one is chosen, they fold away. */
export function plans(context: Context) {
  const { room, actions, seat } = context;
  const notes = room.plan_notes.map((note) => html`<p class="muted">${text(note)}</p>`);
  const title = text(words(term(room, "plan")));
  if (room.plans.length === 0) return notes.length > 0 ? card(title, notes) : nothing;
  const open = room.mine.asks.filter(({ kind }) => kind === "plan");
  const columns = html`<ul class="plans">${repeat(room.plans, ({ id }) => id, (plan) => planColumn(context, plan, open.find(({ subject }) => subject === plan.id)))}</ul>${notes}`;
  if (room.phase !== "decide" && open.length === 0) return html`<details class="card fold"><summary>${title}</summary><div class="card-body">${columns}</div></details>`;
  const declineAll = () => void actions.run("plan", async () => {
    for (const { interrupt_id } of open) await step(answers, seat.token, { interrupt_id, consent: false });
  });
  return (open.length > 0 ? turn : card)(title, html`<p class="muted">Each person sees their own part of a plan. It is chosen when all who decide have accepted it.</p>${columns}${actions.error("plan")}
    ${open.length > 0 ? html`<div class="actions"><button ?disabled=${actions.busy("plan")} @click=${declineAll}>None of these</button></div>` : nothing}`, expiry(open[0]));
}
