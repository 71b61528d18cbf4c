// An event's time in words, and as the fields of a form. Both are in the browser's time zone.
import type { Time } from "./types.js";

/** The values of date and time inputs. What nobody gave is empty. */
export interface TimeFields { day: string; hour: string; allDay: boolean; lastDay: string; lastHour: string }

const halfYear = 182 * 86_400_000;

export const zoneName = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** A slot without an end repeats its start. */
export const endOf = ({ start, end }: Time) => (end && Date.parse(end) > Date.parse(start) ? end : undefined);

/** A whole day is the same date everywhere, so it is read as written. */
export function timeInWords(time: Time): string {
  const instant = (at: string) => new Date(time.all_day ? at.slice(0, 10) : at);
  const [start, end] = [instant(time.start), endOf(time)];
  const format = new Intl.DateTimeFormat(undefined, {
    weekday: "short", day: "numeric", month: "short", year: Math.abs(start.getTime() - Date.now()) < halfYear ? undefined : "numeric",
    ...(time.all_day ? { timeZone: "UTC" } : { hour: "numeric", minute: "2-digit", timeZoneName: "short" }),
  });
  return (end ? format.formatRange(start, instant(end)) : format.format(start)).replace(/\s/g, " ");
}

export const timeOf = (start: string) => timeInWords({ start });

/** RFC 3339 with the offset that the browser's zone has at that time. */
export function localStamp(at: Date): string {
  const east = -at.getTimezoneOffset() * 60_000;
  const offset = new Date(Math.abs(east)).toISOString().slice(11, 16);
  return `${new Date(at.getTime() + east).toISOString().slice(0, 19)}${east < 0 ? "-" : "+"}${offset}`;
}

export const today = () => localStamp(new Date()).slice(0, 10);

export const endOfDay = (day: string) => localStamp(new Date(`${day}T23:59:59`));

export function toFields(time: Time): TimeFields {
  const split = (at?: string) => (!at ? [] : time.all_day ? [at.slice(0, 10)] : localStamp(new Date(at)).slice(0, 16).split("T"));
  const [day = "", hour = ""] = split(time.start);
  const [lastDay = "", lastHour = ""] = split(endOf(time));
  return { day, hour, allDay: time.all_day ?? false, lastDay, lastHour };
}

function stampOf(day: string, hour: string) {
  const stamp = localStamp(new Date(`${day}T${hour}`));
  if (!stamp.startsWith(`${day}T${hour}`)) throw new Error(`The clocks skip ${hour} on that day. Choose another time.`);
  return stamp;
}

/** Empty if the day is. */
export function addDays(day: string, days: number): string {
  const at = new Date(Date.parse(day) + days * 86_400_000);
  return Number.isNaN(at.getTime()) ? "" : at.toISOString().slice(0, 10);
}

export const daysBetween = (first: string, last: string) => (Date.parse(last) - Date.parse(first)) / 86_400_000;

/** Whether the fields say "20:00 to 02:00" on one day, which ends on the next. */
export const overnight = ({ day, hour, allDay, lastDay, lastHour }: TimeFields) =>
  !allDay && (lastDay || day) === day && lastHour !== "" && lastHour < hour;

/** Throws if the time does not exist, or ends before it starts. */
export function fromFields(fields: TimeFields): Time {
  const { day, hour, allDay, lastHour } = fields;
  const lastDay = overnight(fields) ? addDays(day, 1) : fields.lastDay;
  // In some zones the clocks skip midnight, so a whole day takes the offset of its end.
  const time: Time = allDay
    ? { start: endOfDay(day).replace("23:59:59", "00:00:00"), end: lastDay && lastDay !== day ? endOfDay(lastDay) : undefined, all_day: true }
    : { start: stampOf(day, hour), end: lastHour ? stampOf(lastDay || day, lastHour) : undefined };
  if (time.end && (!endOf(time) || (lastDay || day) < day)) throw new Error("A time ends before it starts. Change its end.");
  return time;
}
