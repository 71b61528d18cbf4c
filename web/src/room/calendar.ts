// The event as an iCalendar file (RFC 5545).
import { isAskedOfMe, myself } from "./outline.js";
import { eventTime } from "./overview-words.js";
import { particulars, timeIsSettled } from "./summary.js";
import { endOf, localTime } from "./times.js";
import type { Room, Time } from "./types.js";

const maxOctets = 75;
const hour = 3_600_000;
const day = 24 * hour;

/** §3.3.11. A text may hold no control character but the tab. */
const escaped = (value: string) => value.toWellFormed().replace(/[\\;,]/g, "\\$&").replace(/\r\n|[\r\n\u2028\u2029]/g, "\\n").replace(/[^\P{Cc}\t]/gu, "");

/** §3.1. A fold never splits a character. */
function folded(line: string): string {
  const encoder = new TextEncoder();
  let [out, octets] = ["", 0];
  for (const char of line) {
    const size = encoder.encode(char).length;
    if (octets + size > maxOctets) [out, octets] = [`${out}\r\n `, 1];
    out += char;
    octets += size;
  }
  return `${out}\r\n`;
}

const utc = (at: string | number) => new Date(at).toISOString().replace(/[-:]|\.\d+/g, "");

/** §3.6.1. The end of whole days is the day after the last. Without an end, an entry would take no time. */
function period(time: Time): string[] {
  const end = endOf(time);
  if (!time.all_day) return [`DTSTART:${utc(time.start)}`, `DTEND:${utc(end ?? Date.parse(time.start) + hour)}`];
  const date = (at: string, later = 0) => utc(Date.parse(at.slice(0, 10)) + later).slice(0, 8);
  return [`DTSTART;VALUE=DATE:${date(time.start)}`, `DTEND;VALUE=DATE:${date(end ?? time.start, day)}`];
}

const description = (room: Room, time: Time) => [
  ...(time.zone ? [localTime(time)] : []),
  ...(time.all_day || endOf(time) ? [] : ["No end was given, so this entry lasts an hour."]),
  particulars(room),
].join("\n");

/** The event itself has no job. */
interface Entry { job: string; title: string; time: Time; status: "CONFIRMED" | "TENTATIVE" | "CANCELLED" }

const statusOf = (settled: boolean): Entry["status"] => (settled ? "CONFIRMED" : "TENTATIVE");

/** The event once it has a time, and each of the viewer's jobs that has its own. */
function currentEntries(room: Room): Entry[] {
  const { title, jobs, you } = room.overview;
  const known = eventTime(room.overview);
  // A time that the room suggested has an end that nobody gave.
  const time = known && room.when.suggested ? { ...known, end: known.start } : known;
  const own = jobs.flatMap((job) => {
    const held = job.places.find(({ seat }) => seat === you.seat);
    if (!job.time || !(held || job.everybody)) return [];
    const settled = held ? held.state === "agreed" || held.state === "done" : isAskedOfMe(room, job);
    return [{ job: job.id, title: job.title, time: job.time, status: statusOf(settled) }];
  });
  const attends = timeIsSettled(room) && myself(room)?.coming !== "no"; // also "no" on the waiting list
  return [...(time ? [{ job: "", title, time, status: statusOf(attends) }] : []), ...own];
}

/** Importing deletes nothing, so whatever an earlier file may have had stays, to be cancelled. */
export function calendarEntries(room: Room): Entry[] {
  const current = currentEntries(room);
  const gone = (room.mine.dated ?? []).filter((entry) => !current.some(({ job }) => job === entry.job));
  return [...current, ...gone.map((entry) => ({ ...entry, status: "CANCELLED" as const }))];
}

/**
 * Undefined while nothing has a time. A later file of the same room updates the entries that an earlier one made,
 * because `edition` rises with every change.
 */
export function calendar(id: string, room: Room, now: number, edition = 0): string | undefined {
  const cancelled = room.ended === "cancelled";
  const { title: event, place } = room.overview;
  const events = calendarEntries(room).flatMap(({ job, title, time, status }) => [
    "BEGIN:VEVENT",
    `UID:${escaped(job ? `${id}-${job}` : id)}@deliberd`,
    `DTSTAMP:${utc(now)}`,
    `SEQUENCE:${room.when.revision + edition + (cancelled ? 1 : 0)}`,
    ...period(time),
    `STATUS:${cancelled ? "CANCELLED" : status}`,
    `SUMMARY:${escaped(job ? `${title} (${event})` : event)}`,
    ...(place ? [`LOCATION:${escaped(place)}`] : []),
    `DESCRIPTION:${escaped(description(room, time))}`,
    "END:VEVENT",
  ]);
  if (events.length === 0) return undefined;
  const lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//deliberd//Rooms//EN", ...events, "END:VCALENDAR"];
  return lines.map(folded).join("");
}
