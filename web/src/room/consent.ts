// The viewer's consent requests. The page builds these cards itself: no tree from the host can give consent.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { count, dateTime } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { minutes, namesOf, stepButton, type Context } from "./context.js";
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

/** What the buttons on the page would sign. When one card goes, the next takes its place, so all of them count. */
export const meaningOf = (room?: Room) => JSON.stringify(room && [
  room.mine.asks.map(({ interrupt_id, message, options }) => [interrupt_id, message, options]), room.plans.map(({ id }) => id),
  room.devices.filter(({ owner, state }) => owner === room.mine.seat && state === "tested").map(({ device }) => device),
]) ?? "";

/** A step that the owner key signs. Another body gets a new button, without the old one's focus. */
export const signButton: typeof stepButton = (context, name, label, path, body, style, about) =>
  html`${keyed(JSON.stringify(body), stepButton(context, name, label, path, body, style, about, !context.armed))}`;

export const answerButton = (context: Context, name: string, label: unknown, answer: Answer, about = "") =>
  signButton(context, name, label, "/v1/agent/answers", answer, answer.consent ? "primary" : "", about);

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
