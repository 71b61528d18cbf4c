// An event's time in words, and as the fields of a form. Both are in its own zone, or else in the browser's.
import type { Time } from "./types.js";
import { knownZone, offsetAt, stampIn, whenClocksRead } from "./zones.js";

/** The values of date and time inputs. What nobody gave is empty. */
export interface TimeFields { day: string; hour: string; allDay: boolean; lastDay: string; lastHour: string }

const halfYear = 182 * 86_400_000;

/** A slot without an end repeats its start. */
export const endOf = ({ start, end }: Time) => (end && Date.parse(end) > Date.parse(start) ? end : undefined);

/** A whole day is the same date everywhere, so it is read as written. */
function written(time: Time, clock: Intl.DateTimeFormatOptions): string {
  const instant = (at: string) => new Date(time.all_day ? at.slice(0, 10) : at);
  const [start, end] = [instant(time.start), endOf(time)];
  const format = new Intl.DateTimeFormat(undefined, {
    weekday: "short", day: "numeric", month: "short", year: Math.abs(start.getTime() - Date.now()) < halfYear ? undefined : "numeric",
    ...(time.all_day ? { timeZone: "UTC" } : { hour: "numeric", minute: "2-digit", ...clock }),
  });
  return (end ? format.formatRange(start, instant(end)) : format.format(start)).replace(/\s/g, " ");
}

/** The same words for every reader, such as "Sat, Mar 20, 8:00 PM Portugal Time". */
export function localTime(time: Time): string {
  const timeZone = knownZone(time.zone);
  return written(time, { timeZone, timeZoneName: timeZone?.includes("/") ? "shortGeneric" : "short" });
}

/** The time on the viewer's clock, or "" if that reads the same as the event's. */
export function viewersTime(time: Time): string {
  const [at, zone] = [Date.parse(time.start), knownZone(time.zone)];
  if (time.all_day || !zone || offsetAt(at, zone) === offsetAt(at)) return "";
  const [here, there] = [toFields({ ...time, zone: undefined }), toFields(time)];
  const sameDay = here.day === there.day && (here.lastDay || here.day) === here.day;
  const noDate = { weekday: undefined, day: undefined, month: undefined, year: undefined };
  return `${written(time, { timeZoneName: "short", ...(sameDay && noDate) })} for you`;
}

export function timeInWords(time: Time): string {
  const own = viewersTime(time);
  return own ? `${localTime(time)} (${own})` : written(time, { timeZoneName: "short" });
}

export const timeOf = (start: string) => timeInWords({ start });

export const today = () => stampIn(Date.now()).slice(0, 10);

export const endOfDay = (day: string, zone?: string) => whenClocksRead(`${day}T23:59:59`, zone);

export function toFields(time: Time): TimeFields {
  const clock = (at: string) => stampIn(Date.parse(at), knownZone(time.zone)).slice(0, 16);
  const split = (at?: string) => (!at ? [] : time.all_day ? [at.slice(0, 10)] : clock(at).split("T"));
  const [day = "", hour = ""] = split(time.start);
  const [lastDay = "", lastHour = ""] = split(endOf(time));
  return { day, hour, allDay: time.all_day ?? false, lastDay, lastHour };
}

function stampOf(day: string, hour: string, zone?: string) {
  const stamp = whenClocksRead(`${day}T${hour}:00`, zone);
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
export function fromFields(fields: TimeFields, zone?: string): Time {
  const { day, hour, allDay, lastHour } = fields;
  const lastDay = overnight(fields) ? addDays(day, 1) : fields.lastDay;
  // In some zones the clocks skip midnight, so a whole day takes the offset of its end.
  const time: Time = allDay
    ? {
      start: endOfDay(day, zone).replace("23:59:59", "00:00:00"),
      end: lastDay && lastDay !== day ? endOfDay(lastDay, zone) : undefined,
      all_day: true,
    }
    : { start: stampOf(day, hour, zone), end: lastHour ? stampOf(lastDay || day, lastHour, zone) : undefined };
  if (time.end && (!endOf(time) || (lastDay || day) < day)) throw new Error("A time ends before it starts. Change its end.");
  return { ...time, zone };
}

/** The fields as they were typed, in no zone. Throws as fromFields does. */
export const fieldsInWords = (fields: TimeFields) => written(fromFields(fields, "UTC"), { timeZone: "UTC" });
