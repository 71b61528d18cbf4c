// The primitives that show data. Each takes the props and the events that a layout gives it.
import { html, nothing } from "lit";
import { icon } from "../ui/icons.js";
import { badge } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { timeLeft } from "../ui/time.js";
import { isObject } from "../ui/value.js";
import { dateOf } from "./days.js";
import { audience, caption, isEmpty, Item, itemsOf, listOf, nameOf, pairs, personKeys, record, say, show, status, stringOf, timeOf, toneOf, when } from "./values.js";
import type { View } from "./view.js";

export type Part = (view: View, props: string[], events: string[]) => unknown;

/** Labels of the events whose last word does not say enough. */
const eventLabels = new Map(Object.entries({
  "agent.logs": "Show logs", "agent.offline": "Take offline", "agent.remint": "Mint again", "agent.say": "Send", "alarm.ack": "Acknowledge", "availability.import": "Import a calendar",
  "call.end": "End call", "charter.open": "Open the charter", "coalition.create": "Start", "coalition.need": "Post the need", "coalition.offer": "Send the offer", "coalition.query": "Ask",
  "commit.withdraw": "Withdraw", "decide.change": "Change my answer", "export.zip": "Export", "invite.changeRole": "Change role", "invite.open": "Invite", "log.download": "Download the log",
  "map.area": "Select", "mask.label": "Label", "need.publish": "Post as a need", "notifications.read": "Mark all as read", "offer.publish": "Post as an offer", "quiet.set": "Set quiet hours",
  "results.open": "Open the results", "search.open": "Search", "task.done": "Mark as done", "tests.rerun": "Run again", "vault.wipe": "Erase the vault", "verify.run": "Verify",
  "voice.record": "Record", "tz.change": "Change", "channel.set": "Change", "sort.change": "Change the order", "transcript.open": "Open the transcript",
}));

export const eventLabel = (event: string) => eventLabels.get(event) ?? nameOf(event.split(".").at(-1) ?? "");

export function eventButton(view: View, event: string, value?: unknown, about = "") {
  if (!view.handles(event)) return nothing;
  const style = /wipe|leave|revoke|withdraw|\.end$|alarm\.stop/.test(event) ? "danger" : "";
  return html`<button type="button" class="small ${style}" aria-label=${about ? `${eventLabel(event)}: ${about}` : nothing} @click=${() => view.raise(event, value)}>${say(eventLabel(event))}</button>`;
}

/** Makes an item's name a button, if there is an event for it. */
export const opener = (view: View, event: string | undefined, item: Item) => (label: unknown) =>
  event && view.handles(event) && label !== nothing ? html`<button type="button" class="opener" @click=${() => view.raise(event, item.id)}>${label}</button>` : label;

/** Props whose names add nothing to what they show. */
const obvious = new Set(["items", "rows", "entries", "messages", "steps", "stages", "fields", "options", "choices", "tiles", "series", "nodes", "segments", "crumbs", "tabs", "people", "pairs", "errors", "lessons", "tests", "docks", "members", "objectives", "sections"]);

/** A part under the name of its prop. An empty prop shows nothing. */
export function titled(view: View, prop: string | undefined, content: () => unknown) {
  if (prop === undefined || isEmpty(view.get(prop))) return nothing;
  return obvious.has(prop) ? content() : html`<div class="stack tight"><span class="eyebrow">${say(nameOf(prop))}</span>${content()}</div>`;
}

const each = (draw: (view: View, prop: string) => unknown): Part => (view, props) => props.map((prop) => (isEmpty(view.get(prop)) ? nothing : draw(view, prop)));

export function avatar(name: string, state = "", size = "") {
  const initials = name.trim().split(/\s+/, 2).map((word) => [...word][0] ?? "").join("").toUpperCase();
  const hue = [...name].reduce((sum, char) => (sum * 7 + (char.codePointAt(0) ?? 0)) % 101, 0) % 3;
  return html`<span class="avatar ${["accent", "good", "warn"][hue]}" data-size=${size} aria-hidden="true">${initials}${state ? html`<i class=${toneOf(state)}></i>` : nothing}</span>`;
}

const isCurrent = (item: Item, current: unknown) => current !== undefined && [stringOf(item.id), caption(item.source)].some((name) => name.toLowerCase() === stringOf(current).toLowerCase());

/** Records, one below the other. An event that opens or selects is on the name, and the others are buttons. */
export const list: Part = (view, [prop, selected], events) => titled(view, prop, () => rows(view, itemsOf(view.get(prop)), events, view.get(selected)));

export function rows(view: View, items: Item[], events: string[], selected?: unknown) {
  const main = events.find((event) => /open|select|pick|inspect|focus|run|action$/.test(event));
  return html`<ul class="records">${items.map((item) => html`<li aria-current=${isCurrent(item, selected) ? "true" : nothing}>
    ${record(item, opener(view, main, item))}${events.filter((event) => event !== main).map((event) => eventButton(view, event, item.id, caption(item.source)))}
  </li>`)}</ul>`;
}

export interface Column {
  key: string;
  label: string;
}

export const columnsOf = (records: unknown[]): Column[] =>
  [...new Set(records.flatMap((row) => Object.keys(new Item(row).fields)))].filter((key) => key !== "id").map((key) => ({ key, label: nameOf(key) }));

export const cell = (key: string, value: unknown) => (/^(status|state|outcome|provenance)$/.test(key) && typeof value === "string" ? status(value) : show(value));

const grid: Part = (view, [prop = ""], events) => {
  if (view.compact || events.length > 0) return list(view, [prop], events);
  const columns = columnsOf(view.list(prop));
  const cells = itemsOf(view.get(prop)).map(({ fields }) => columns.map(({ key }) => cell(key, fields[key])));
  return titled(view, prop, () => table(`${nameOf(view.definition.name)}: ${nameOf(prop)}`, columns.map(({ label }) => label), cells));
};

const chips: Part = (view, [prop, selected], [event]) =>
  titled(view, prop, () => html`<div class="row tight">${itemsOf(view.get(prop)).map((item) => {
    const label = say(caption(item.source));
    if (!event && !selected) return html`<span class="chip">${label}</span>`;
    const pick = () => {
      if (selected) view.set(selected, item.id);
      if (event) view.raise(event, item.id);
    };
    return html`<button type="button" class="chip" aria-pressed=${selected ? isCurrent(item, view.get(selected)) : nothing} @click=${pick}>${label}</button>`;
  })}</div>`);

function faces(view: View, items: Item[], selected?: string, event?: string, more: unknown = nothing) {
  return html`<ul class="people">${items.map((item) => {
    const [name, state] = [stringOf(item.label()), item.state()];
    return html`<li aria-current=${isCurrent(item, view.get(selected)) ? "true" : nothing}>${avatar(name)}<div><div class="row tight">${opener(view, event, item)(say(name))}${status(state)}</div>${item.rest()}</div></li>`;
  })}${more}</ul>`;
}

const people: Part = (view, [prop, selected], [event]) => titled(view, prop, () => faces(view, itemsOf(view.get(prop)), selected, event));

/** The first people, and how many others there are: props people and max. */
const crowd: Part = (view, [prop, most]) => {
  const all = itemsOf(view.get(prop));
  const shown = all.slice(0, Math.max(1, view.number(most) ?? all.length));
  return faces(view, shown, undefined, undefined, shown.length < all.length ? html`<li class="muted"><bdi>and ${all.length - shown.length} more</bdi></li>` : nothing);
};

export function stepper(items: Item[], at: number) {
  return html`<ol class="steps">${items.map((item, i) => {
    const [label, state] = [item.label(), stringOf(item.state())];
    const done = i < at || state === "done";
    return html`<li class=${done ? "good" : i === at ? "accent" : toneOf(state)} aria-current=${i === at ? "step" : nothing}>
      <span class="marker">${done ? html`${icon("check")}<span class="sr-only">Done:</span>` : i + 1}</span><div>${show(label)} ${done ? nothing : status(state)}${item.rest()}</div>
    </li>`;
  })}</ol>`;
}

const steps: Part = (view, [prop, current]) => {
  const given = view.get(prop);
  const items = itemsOf(typeof given === "string" ? given.split(/\s*[,|·→]\s*/) : given);
  if (items.length === 0) return status(view.get(current));
  return titled(view, prop, () => stepper(items, items.findIndex((item) => isCurrent(item, view.get(current)))));
};

/** Items along a line, which is in the order of time if it can have a mark at the present. */
export const timeline: Part = (view, [prop, now], [event]) =>
  titled(view, prop, () => {
    const items = itemsOf(view.get(prop));
    const startOf = ({ fields }: Item) => dateOf(fields.start ?? fields.at ?? fields.time)?.getTime() ?? 0;
    if (now && items.every(startOf)) items.sort((a, b) => startOf(a) - startOf(b));
    const present = timeOf(view.get(now));
    const next = present ? items.findIndex((item) => startOf(item) > present) : -1;
    const mark = html`<li class="now accent"><bdi class="toned">Now, ${when(view.get(now))}</bdi></li>`;
    return html`<ol class="timeline">${items.map((item, i) => {
      const time = item.time();
      return html`${i === next ? mark : nothing}<li class=${toneOf(stringOf(item.fields.status ?? item.fields.outcome))}><span class="muted time">${time}</span>${record(item, opener(view, event, item))}</li>`;
    })}${present && next < 0 ? mark : nothing}</ol>`;
  });

const thread: Part = (view, [prop], [event]) =>
  titled(view, prop, () => html`<ol class="thread">${itemsOf(view.get(prop)).map((item) => {
    const [who, time, words] = [stringOf(item.take(...personKeys)), item.time(), item.label()];
    return html`<li>${avatar(who)}<div class="bubble">
      <div class="row"><strong>${opener(view, event, item)(say(who))}</strong><span class="muted time">${time}</span>${status(item.state())}</div><div class="prose">${show(words)}</div>${item.rest()}
    </div></li>`;
  })}</ol>`);

/** What was, and what is: two props, or a list of {label, before, after}. */
const diff: Part = (view, [prop, after]) => {
  const change = (old: unknown, next: unknown) => html`<span class="change"><del>${show(old)}</del><span class="sr-only">became</span><ins>${show(next)}</ins></span>`;
  if (after) return change(view.get(prop), view.get(after));
  return titled(view, prop, () => html`<ul class="records">${itemsOf(view.get(prop)).map((item) => {
    const [old, next] = [item.take("before", "from", "old"), item.take("after", "to", "new")];
    return html`<li>${record(item)}${old === undefined && next === undefined ? nothing : change(old, next)}</li>`;
  })}</ul>`);
};

const tiles: Part = (view, [prop]) =>
  titled(view, prop, () => {
    const given = view.get(prop);
    const items = itemsOf(isObject(given) ? Object.entries(given).map(([key, value]) => ({ label: nameOf(key), value })) : given);
    return html`<ul class="figures">${items.map((item) => html`<li><span class="muted">${show(item.label())}</span><span class="figure">${show(item.take("value"))} <small>${show(item.take("unit"))}</small></span>${item.rest()}</li>`)}</ul>`;
  });

/** Items under the groups that they name in `column` or `status`. */
const board: Part = (view, [prop, groups], events) => {
  const groupOf = (card: unknown) => stringOf(new Item(card).take("column", "status"));
  const named = new Map(itemsOf(view.get(groups)).map((group) => [stringOf(group.id), caption(group.source)]));
  for (const card of view.list(prop)) if (!named.has(groupOf(card))) named.set(groupOf(card), nameOf(groupOf(card)));
  return html`<div class="grid" data-columns="4">${[...named].map(([id, label]) => {
    const cards = itemsOf(view.list(prop).filter((card) => groupOf(card) === id));
    for (const card of cards) card.take("column", "status");
    return html`<div class="well"><span class="eyebrow">${say(label)}</span>${rows(view, cards, events)}</div>`;
  })}</div>`;
};

export const deadline = each((view, prop) => {
  const at = timeOf(view.get(prop));
  return html`<span class="row tight muted">${icon("clock")}<bdi>${prop === "expires" ? "Expires" : "Due"} ${show(view.get(prop))}</bdi>${at ? badge(html`<bdi>${timeLeft(at)}</bdi>`) : nothing}</span>`;
});

/** States as badges. A flag shows its name if it is set, and a scope its audience. */
export const badges = each((view, prop) => {
  const value = view.get(prop);
  if (typeof value === "boolean") return value ? badge(say(nameOf(prop)), "accent") : nothing;
  return prop === "scope" || prop === "audience" ? badge(html`${icon("key")}${say(audience(value))}`) : status(value);
});

export const parts = {
  text: each((view, prop) => html`<div class="prose">${show(view.get(prop))}</div>`),
  note: each((view, prop) => html`<div class="muted prose">${show(view.get(prop))}</div>`),
  quote: each((view, prop) => html`<div class="well"><span class="eyebrow">${say(nameOf(prop))}</span><div class="prose">${show(view.get(prop))}</div></div>`),
  code: each((view, prop) => html`<div class="row tight"><span class="muted">${say(nameOf(prop))}</span><code>${show(view.get(prop))}</code></div>`),
  object: (view, props) => props.map((prop) => titled(view, prop, () => (isObject(view.get(prop)) || prop === "fields" ? pairs(view.get(prop)) : show(view.get(prop))))),
  figure: (view, [value, unit, placeholder]) => (isEmpty(view.get(value)) && view.string(placeholder) ? html`<span class="muted">${say(view.string(placeholder))}</span>`
    : html`<span class="figure">${isEmpty(view.get(value)) ? "–" : show(view.get(value))} <small>${show(view.get(unit))}</small></span>`),
  slot: (view, props) => props.map((prop) => view.children(prop, view.string("title") !== "")),
  split: (view, props) => html`<div class="grid" data-columns=${props.length}>${props.map((prop) => html`<div class="stack">${view.children(prop)}</div>`)}</div>`,
  bullets: (view, [prop]) => titled(view, prop, () => html`<ul class="bullets">${listOf(view.get(prop)).map((item) => html`<li>${show(item)}</li>`)}</ul>`),
  list, table: grid, chips, people, crowd, steps, timeline, thread, diff, tiles, board, deadline,
} satisfies Record<string, Part>;
