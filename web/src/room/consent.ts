// The viewer's consent requests. The page builds these cards itself: no tree from the host can give consent.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { count, names } from "../ui/format.js";
import { plain, text } from "../ui/text.js";
import { actionButton, post, turn, type Context, type Look } from "./context.js";
import { charters } from "./history.js";
import { asksFor, labelOf, memberAt, party } from "./outline.js";
import { eventTime, whenInWords } from "./overview-words.js";
import { timeOf } from "./times.js";
import type { Ask, Room } from "./types.js";

/** What the buttons on the page would sign. When one card goes, the next takes its place, so all of them count. */
export const meaningOf = (room?: Room) => JSON.stringify(room?.overview && [
  room.mine.asks.map(({ interrupt_id, message, options }) => [interrupt_id, message, options]), room.plans.map(({ id, jobs }) => [id, jobs]), room.when.slot,
  room.overview.you.next === "agree" && room.overview.digest, room.overview.jobs.map(({ id, title }) => [id, title]),
  room.devices.filter(({ owner, state }) => owner === room.mine.seat && state === "tested").map(({ device }) => device),
]) ?? "";

/** Steps that the owner key signs. Other bodies get a new button, without the old one's focus. */
export function signButton(context: Context, name: string, label: unknown, path: string, bodies: object[], look?: Look) {
  const sign = async () => {
    for (const body of bodies) await post(context, path, body);
    context.show("");
    // The next question appears at the top.
    scrollTo(0, 0);
  };
  return html`${keyed(JSON.stringify(bodies), actionButton(context, name, label, sign, { ...look, disabled: !context.armed }))}`;
}

/** Gives one answer to the requests that are on the page when it is pressed, and to no later one. */
export const answerButton = (context: Context, name: string, label: unknown, asks: Ask[], consent: boolean, choice?: string) =>
  signButton(context, name, label, "/v1/agent/answers", asks.map(({ interrupt_id }) => ({ interrupt_id, consent, choice })), { style: consent ? "primary" : "", about: plain(asks[0]?.message ?? "") });

export const charterToSign = (room: Room) => room.overview.you.signs.find(({ kind }) => kind === "charter");

/** The charter in everyday words: with whom, such as "with Mia and Tom", and on what terms. */
export function charterInWords(context: Context) {
  const { room } = context;
  const { deciders = party(room).map(({ seat }) => seat), rules = [], deadline = room.closes } = charters(context).now;
  const others = deciders.filter((seat) => seat !== room.mine.seat);
  const here = others.filter((seat) => (memberAt(room, seat)?.state ?? "open") !== "open").map((seat) => labelOf(room, seat));
  const coming = others.length - here.length;
  const expected = coming > 0 ? [`${count(coming, "person", "people")} still to join`] : [];
  const company = [...here, ...(room.open_ended && room.phase === "gather" ? ["whoever joins"] : expected)];
  return {
    company: text(company.length > 0 ? `with ${names(company)}` : "on your own"),
    terms: html`The room stays open until ${timeOf(deadline)}.
      ${rules.length > 0 ? html`Its rules:<ul class="bullets">${rules.map((rule) => html`<li>${text(rule)}</li>`)}</ul>` : nothing}`,
  };
}

/** Why the viewer is asked again. */
export function charterNews(context: Context): string {
  const { room } = context;
  const { now, before } = charters(context);
  if (!before) return "";
  const only = (these: string[] = [], those: string[] = []) => these.filter((seat) => !those.includes(seat));
  const sentence = (seats: string[], what: string) => {
    const who = room.seats.filter(({ seat, you, state }) => seats.includes(seat) && !you && state !== "open").map(({ label }) => label);
    return who.length > 0 && `${names(who)} ${who.length > 1 ? "are" : "is"} ${what}.`;
  };
  const { overview } = room;
  const date = eventTime(overview) ? `The date is now ${whenInWords(overview)}.` : "There are later dates to choose from.";
  const [gone, come] = [only(before.deciders, now.deciders), only(now.deciders, before.deciders)];
  return [
    sentence(gone, "no longer in"), sentence(come, "now in"), come.includes(room.mine.seat) && "You are now in.",
    gone.filter((seat) => !memberAt(room, seat)).length > come.length && !room.open_ended
      && "Fewer people have joined than expected.",
    now.deadline !== before.deadline && date,
  ].filter(Boolean).join(" ") || "The group has changed since you last said yes.";
}

function askCard(context: Context, ask: Ask) {
  const { interrupt_id, options = [] } = ask;
  const answer = (label: unknown, consent: boolean, choice?: string) => answerButton(context, interrupt_id, label, [ask], consent, choice);
  return turn("Your decision is needed", html`<p>${text(ask.message)}</p>${context.actions.error(interrupt_id)}
    ${options.length > 0 ? html`<div class="stack tight">${options.map((option) => answer(text(option.label), true, option.id))}</div>` : nothing}
    <div class="actions">${options.length > 0 ? nothing : answer("Accept", true)}${answer("Decline", false)}</div>`);
}

/** The requests that have no place of their own, such as a conflict that an agent raises. */
export function unplacedAsks(room: Room) {
  const placed = room.plans.flatMap((plan) => asksFor(room, plan));
  return room.mine.asks.filter((ask) => !["charter", "commitment"].includes(ask.kind) && !placed.includes(ask));
}

export const otherAsks = (context: Context) =>
  repeat(unplacedAsks(context.room), (ask) => ask.interrupt_id, (ask) => askCard(context, ask));
