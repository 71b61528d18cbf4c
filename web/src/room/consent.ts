// The viewer's consent requests. The page builds these cards itself: no tree from the host can give consent.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { count, dateTime } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { step } from "./api.js";
import { minutes, namesOf, type Context } from "./context.js";
import type { Ask, Charter, Room } from "./types.js";

export const turn = (title: unknown, body: unknown, aside?: unknown) => html`<div class="turn">${card(title, body, aside)}</div>`;

export const expiry = (ask?: Ask) => (ask?.expires ? html`<span class="muted">${timeLeft(Date.parse(ask.expires))}</span>` : undefined);

function deciders(room: Room, seats: string[]) {
  const taken = seats.filter((seat) => room.seats.find((member) => member.seat === seat)?.state !== "open");
  return html`${namesOf(room, taken)}${taken.length < seats.length ? `, and whoever takes the ${count(seats.length - taken.length, "open seat")}` : nothing}`;
}

function charterTerms({ room, state }: Context) {
  const charters = Object.values(state.events ?? {}).filter(({ type }) => type === "coalition.charter").sort((a, b) => a.seq - b.seq);
  const charter = charters.at(-1)?.payload as Partial<Charter> | undefined;
  return facts([
    ["Goal", text(room.goal)],
    ["Deadline", dateTime(Date.parse(charter?.deadline ?? room.closes))],
    ["Who decides", charter?.deciders && deciders(room, charter.deciders)],
    ["Pack", room.pack && text(room.pack)],
    ["Rules", charter?.rules?.length ? html`<ul class="bullets">${charter.rules.map((rule) => html`<li>${text(rule)}</li>`)}</ul>` : undefined],
  ]);
}

const wording: Record<string, [title: string, yes: string]> = {
  charter: ["Sign the charter", "Sign"],
  commitment: ["Will you take this on?", "I will do it"],
  tension_option: ["A conflict needs your decision", "Accept"],
};

interface Answer { interrupt_id: string; consent: boolean; choice?: string }

/** What the consent buttons on the page would sign. When one card goes, the next takes its place, so all of them count. */
export const meaningOf = (room?: Room) => JSON.stringify([room?.mine.asks.map(({ interrupt_id, message, options }) => [interrupt_id, message, options]), room?.plans.map(({ id }) => id)]);

/** A button that signs an answer. Buttons with the same name share their busy state and their error. Another answer gets a new button, without the old one's focus. */
export const answerButton = ({ actions, seat, armed }: Context, name: string, label: unknown, answer: Answer, about = "") =>
  keyed(JSON.stringify(answer), html`<button type="button" class=${answer.consent ? "primary" : ""} aria-description=${about || nothing} ?disabled=${!armed || actions.busy(name)}
    @click=${() => void actions.run(name, () => step("/v1/agent/answers", seat.token, answer))}>${label}</button>`);

function askCard(context: Context, ask: Ask) {
  const { interrupt_id, options = [] } = ask;
  const [title, yes] = wording[ask.kind] ?? ["Your consent is needed", "Accept"];
  const answer = (label: unknown, consent: boolean, choice?: string) => answerButton(context, interrupt_id, label, { interrupt_id, consent, choice }, plain(ask.message));
  const offer = context.room.needs.find(({ id }) => id === ask.need_id)?.offers.find(({ seat }) => seat === context.room.mine.seat);
  return turn(title, html`${ask.kind === "charter" ? charterTerms(context) : html`<p>${text(ask.message)}${offer ? html` <span class="muted">You offered ${minutes(offer.minutes)}.</span>` : nothing}</p>`}
    ${context.actions.error(interrupt_id)}
    ${options.length > 0 ? html`<div class="stack tight">${options.map((option) => answer(text(option.label), true, option.id))}</div>` : nothing}
    <div class="actions">${options.length > 0 ? nothing : answer(yes, true)}${answer("Decline", false)}</div>`, expiry(ask));
}

/** Every request but those for the plans shown side by side. A new request gets new buttons. */
export const asks = (context: Context) => repeat(
  context.room.mine.asks.filter((ask) => !context.room.plans.some(({ id }) => ask.kind === "plan" && id === ask.subject)),
  (ask) => ask.interrupt_id, (ask) => askCard(context, ask));
