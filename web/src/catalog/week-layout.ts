// Finds the days that a CalendarWeek covers, and the place of each event in a day.
import { dateOf, dayStart, hourOf, isDate } from "./days.js";
import { Item } from "./values.js";

/** The end is not a part of it. */
export interface Period {
  start: Date;
  end: Date;
}

export interface Entry extends Period {
  source: unknown;
  allDay: boolean;
}

/** The part of an event that is on one day, from one hour to another. Overlapping events get different lanes. */
export interface Block {
  entry: Entry;
  from: number;
  to: number;
  lane: number;
  lanes: number;
}

/** A shorter block could not be read or pressed. */
const leastHours = 0.5;

/** An end that is a date includes that day. */
function endOf(value: unknown) {
  const end = dateOf(value);
  return end && isDate(value) ? dayStart(end, 1) : end;
}

/** Undefined for an event without a date. */
export function entryOf(source: unknown): Entry | undefined {
  const item = new Item(source);
  const given = item.take("start", "at", "time", "date");
  const [start, end] = [dateOf(given), endOf(item.fields.end)];
  return start && { source, start, end: end && end > start ? end : start, allDay: isDate(given) };
}

export const isDuring = (entry: Entry, { start, end }: Period) =>
  entry.start < end && (entry.end > start || entry.start >= start);

const lastMoment = ({ start, end }: Period) => new Date(Math.max(+start, +end - 1));

/** The whole days of a range. By default it starts on a Monday, and has as many weeks as the events need. */
export function periodOf(range: unknown, entries: Entry[]): Period {
  const item = new Item(range);
  const [from, to] = [dateOf(item.take("start", "from")), endOf(item.take("end", "to"))];
  const first = entries.length > 0 ? new Date(Math.min(...entries.map(({ start }) => +start))) : new Date();
  const start = from ? dayStart(from) : dayStart(first, -((first.getDay() + 6) % 7));
  if (to && to > start) return { start, end: dayStart(lastMoment({ start, end: to }), 1) };
  const last = new Date(Math.max(+start, ...entries.map((entry) => +lastMoment(entry))));
  return { start, end: dayStart(start, 7 * weeksIn({ start, end: dayStart(last, 1) })) };
}

export const weeksIn = ({ start, end }: Period) => Math.ceil(Math.round((+end - +start) / 86_400_000) / 7);

function blocksOf(entries: Entry[], day: Period): Block[] {
  const blocks = entries.map((entry) => {
    const from = Math.min(entry.start < day.start ? 0 : hourOf(entry.start), 24 - leastHours);
    const to = Math.max(entry.end >= day.end ? 24 : hourOf(entry.end), from + leastHours);
    return { entry, from, to, lane: 0, lanes: 1 };
  });
  let group: Block[] = [];
  let laneEnds: number[] = [];
  for (const block of blocks.sort((a, b) => a.from - b.from)) {
    if (laneEnds.every((end) => end <= block.from)) [group, laneEnds] = [[], []];
    const free = laneEnds.findIndex((end) => end <= block.from);
    block.lane = free < 0 ? laneEnds.length : free;
    laneEnds[block.lane] = block.to;
    group.push(block);
    for (const member of group) member.lanes = laneEnds.length;
  }
  return blocks;
}

/** The days of one of a period's weeks, counted from 0. An event that fills a day is not among its blocks. */
export function daysOf(period: Period, week: number, entries: Entry[]) {
  const starts = Array.from({ length: 7 }, (_, i) => dayStart(period.start, 7 * week + i));
  return starts.filter((start) => start < period.end).map((start) => {
    const day = { start, end: dayStart(start, 1) };
    const fills = (entry: Entry) => entry.allDay || (entry.start <= start && entry.end >= day.end);
    const during = entries.filter((entry) => isDuring(entry, day));
    return { start, whole: during.filter(fills), blocks: blocksOf(during.filter((entry) => !fills(entry)), day) };
  });
}
