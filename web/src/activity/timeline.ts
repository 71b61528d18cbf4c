import { html, nothing } from "lit";
import { pathOf } from "../decisions/path.js";
import { count, dateTime, names, words } from "../ui/format.js";
import { badge, type Tone } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { failedUnasked } from "./blocked.js";
import type { Item } from "./feed.js";
import { addressOf, results } from "./filter.js";
import { foldRoutine, groupByRun, type Group } from "./runs.js";

const tones: Record<string, Tone> = {
  approved: "good",
  accepted: "good",
  standing: "accent",
  given: "accent",
  denied: "bad",
  rejected: "bad",
  failed: "bad",
  emergency: "warn",
  "timed-out": "warn",
};

const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });
const calendarDay = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });
const dayAndClock = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

/** A call that reached the cluster this much later than it was made says so, because its time is the laptop's word. */
const late = 60 * 60_000;

/** One invitation makes eight changes, so a long list of them would hide the runs. */
const shownChanges = 5;

/** It precedes each change in a title. */
const changeMark = " ⇒ ";

function label(item: Item) {
  if (item.kind === "gap") return badge("Gap", "warn");
  if (item.kind === "admin") return badge("Change");
  const result = item.result ?? "";
  const known: Record<string, string> = { ...results, given: "Allowed from now", ended: "No longer allowed" };
  const name = known[result] ?? words(result);
  // An agent can report any result, so only the cluster's own items look approved.
  const unproven = item.kind === "call" && ["approved", "standing"].includes(result);
  return unproven ? badge(`Reported: ${name.toLowerCase()}`) : badge(name, tones[result]);
}

/** The page of an item's decision. An item does not name the protocol, so that page looks for it. */
function pageOf({ kind, type, subject, actor, result }: Item): string | undefined {
  if (type === "bounce.ended") return pathOf("bounce", subject);
  if (kind !== "decision" && (kind !== "standing" || result === "ended")) return undefined;
  return `/standing/${encodeURIComponent(actor)}/${encodeURIComponent(subject)}`;
}

function remarks(item: Item, inRun: boolean) {
  const by = item.by?.filter((id) => id !== item.actor) ?? [];
  const logged = item.logged_ms ?? item.time_ms;
  return [
    inRun || !item.actor ? "" : `${item.kind === "admin" ? "by" : "from"} ${item.actor}`,
    inRun ? "" : (item.project ?? ""),
    by.length > 0 ? `by ${names(by)}` : "",
    failedUnasked(item) ? "stopped without a decision" : "",
    item.passkeys ? `with a passkey: ${names(item.passkeys)}` : "",
    item.against ? `${names(item.against)} voted no` : "",
    item.call?.rule && item.call.rule !== "otherwise" ? `rule ${item.call.rule}` : "",
    logged - item.time_ms > late ? `reported ${dayAndClock.format(logged)}` : "",
  ].filter(Boolean);
}

const separated = (parts: string[]) => parts.map((part, i) => html`${i > 0 ? " · " : ""}${named(part)}`);

function line(item: Item, inRun: boolean) {
  const page = pageOf(item);
  const [head = "", ...stated] = page ? item.title.split(changeMark) : [item.title];
  const title = item.run ? html`<code>${text(head)}</code>` : (item.kind === "admin" ? named : text)(head);
  return html`<li class="happening">
    <time class="muted" title=${dateTime(item.time_ms)}>${clock.format(item.time_ms)}</time>
    <span class="what">
      ${page ? html`<a href="#${page}">${title}</a>` : title}
      ${stated.map((change) => html`<span class="stated"><span class="muted">The requester says it</span> ${text(change)}</span>`)}
      <span class="muted">${separated(remarks(item, inRun))}</span>
    </span>
    ${label(item)}
  </li>`;
}

function folded(calls: Item[]) {
  const titles = [...new Set(calls.map(({ title }) => title))];
  return html`<li>
    <details>
      <summary>
        ${count(calls.length, "call")} that the policy let pass <span class="muted">${text(names(titles))}</span>
      </summary>
      <ol>${calls.map((call) => line(call, true))}</ol>
    </details>
  </li>`;
}

function runHeader({ run = "", items }: Group) {
  const [{ actor, owner, time_ms: end }] = items;
  const start = items.at(-1)?.time_ms ?? end;
  const project = items.find((item) => item.project)?.project;
  const program = items.find((item) => item.call?.agent)?.call?.agent;
  const who = [owner ?? "", actor, program ?? ""].filter(Boolean);
  return html`<header>
    <div>
      <h2>${text(project ?? "Run")}</h2>
      <p class="muted">${separated(who)} · ${dayAndClock.formatRange(start, end)}</p>
    </div>
    <a href="#${addressOf({ actor, run })}">Whole run</a>
  </header>`;
}

function changes(items: Item[], fold: boolean) {
  const shown = (item: Item, i: number) => !fold || i < shownChanges || item.kind !== "admin";
  const more = items.filter((item, i) => !shown(item, i));
  const lines = (some: Item[]) => some.map((item) => line(item, false));
  const rest = html`<li>
    <details><summary>${count(more.length, "earlier change")}</summary><ol>${lines(more)}</ol></details>
  </li>`;
  return html`<ol>${lines(items.filter(shown))}${more.length > 0 ? rest : nothing}</ol>`;
}

function group(of: Group, fold: boolean) {
  if (of.run === undefined) {
    const header = html`<header><h2>${calendarDay.format(of.items[0].time_ms)}</h2></header>`;
    return html`<section class="card timeline">${header}${changes(of.items, fold)}</section>`;
  }
  const lines = fold ? foldRoutine(of.items) : of.items;
  return html`<section class="card timeline">
    ${runHeader(of)}
    <ol>${lines.map((each) => (Array.isArray(each) ? folded(each) : line(each, true)))}</ol>
  </section>`;
}

/** One card for each run, newest first. With fold, stretches of routine calls and long lists of changes are closed at first. */
export const timeline = (items: Item[], fold: boolean) =>
  items.length === 0 ? nothing : groupByRun(items).map((each) => group(each, fold));
