// CalendarWeek: a column for each day beside an axis of hours. Where that does not fit, its styles stack the days.
import { html, nothing } from "lit";
import { clockFormat, dayFormat, dayId } from "./days.js";
import { frame } from "./frame.js";
import { eventButton, rows } from "./parts.js";
import { caption, Item, itemsOf, personKeys, safe, say, stringOf } from "./values.js";
import type { Design, View } from "./view.js";
import { daysOf, entryOf, isDuring, periodOf, weeksIn, type Block, type Entry } from "./week-layout.js";

type Days = ReturnType<typeof daysOf>;

const titleFormat = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });
const overnightFormat = new Intl.DateTimeFormat(undefined, { weekday: "short", hour: "numeric", minute: "2-digit" });

function hoursOf({ start, end }: Entry) {
  if (dayId(start) === dayId(end)) return clockFormat.formatRange(start, end);
  return `${overnightFormat.format(start)} – ${overnightFormat.format(end)}`;
}

function event(view: View, { source }: Entry, time: string) {
  const item = new Item(source);
  const details = [time, item.take("where", "place"), item.take(...personKeys), item.state(), item.detail()];
  const [name, detail] = [caption(source), safe(details.map(stringOf).filter(Boolean).join(", "))];
  const content = html`<span class="name">${say(name)}</span> <span>${say(detail)}</span>`;
  if (!view.handles("event.open")) return html`<div class="event" title="${name}, ${detail}">${content}</div>`;
  return html`<button type="button" class="event" title="${name}, ${detail}"
    @click=${() => view.raise("event.open", item.id)}>${content}</button>`;
}

function columns(view: View, days: Days) {
  const blocks = days.flatMap((day) => day.blocks);
  const first = Math.floor(Math.min(24, ...blocks.map(({ from }) => from)));
  // A spare hour leaves room to read an event at the end.
  const last = Math.min(24, Math.ceil(Math.max(first, ...blocks.map(({ to }) => to))) + 1);
  const hours = Array.from({ length: last - first }, (_, i) => clockFormat.format(new Date(2001, 0, 1, first + i)));
  const placed = ({ entry, from, to, lane, lanes }: Block) => html`<div class="block"
    .style=${`--from: ${from - first}; --length: ${to - from}; --lane: ${lane}; --lanes: ${lanes}`}
  >${event(view, entry, hoursOf(entry))}</div>`;
  // A day is wider for events side by side.
  const widths = days.map((day) => `minmax(0, ${Math.min(3, Math.max(1, ...day.blocks.map(({ lanes }) => lanes)))}fr)`);
  return html`<div class="calendar"><div class="week" .style=${`--days: ${widths.join(" ")}`}>
    <div class="hours" aria-hidden="true">${hours.map((hour) => html`<span>${say(hour)}</span>`)}</div>
    ${days.map((day) => html`<div class="day" role="group" aria-label=${dayFormat.format(day.start)}
      aria-current=${dayId(day.start) === dayId(new Date()) ? "date" : nothing}>
      <time class="eyebrow" datetime=${dayId(day.start)}>${say(dayFormat.format(day.start))}</time>
      <div class="whole">${day.whole.map((entry) => event(view, entry, "All day"))}</div>
      <div class="timed">${day.blocks.map(placed)}</div>
    </div>`)}
  </div></div>`;
}

export const CalendarWeek: Design = (view) => {
  const events = view.list("events");
  const entries = events.flatMap((source) => entryOf(source) ?? []);
  const period = periodOf(view.get("range"), entries);
  const [weeks, key] = [weeksIn(period), `week after ${dayId(period.start)}`];
  const week = Math.min(view.recall<number>(key) ?? 0, weeks - 1);
  const days = daysOf(period, week, entries);
  if (!view.affords(days.flatMap(({ whole, blocks }) => [...whole, ...blocks]).length)) return nothing;
  const turn = (label: string, to: number) => html`<button type="button" class="small"
    ?disabled=${to < 0 || to >= weeks} @click=${() => view.remember(key, to)}>${label}</button>`;
  const shown = new Set(entries.filter((entry) => isDuring(entry, period)).map(({ source }) => source));
  const others = itemsOf(events.filter((source) => !shown.has(source)));
  const title = titleFormat.formatRange(days[0]?.start ?? period.start, days.at(-1)?.start ?? period.start);
  const aside = weeks > 1 ? [turn("Previous week", week - 1), turn("Next week", week + 1)] : nothing;
  return frame(view, { title, aside }, html`${columns(view, days)}
    ${others.length > 0 ? html`<span class="eyebrow">Other events</span>${rows(view, others, ["event.open"])}` : nothing}
    ${eventButton(view, "calendar.export", events)}`);
};
