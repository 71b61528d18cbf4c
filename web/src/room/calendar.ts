// The event as an iCalendar file (RFC 5545).
import { eventTime } from "./outline.js";
import { whoDoesWhat } from "./summary.js";
import { endOf } from "./times.js";
import type { Room, Time } from "./types.js";

const maxOctets = 75;
const day = 86_400_000;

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

/** §3.6.1. The end of whole days is the day after the last. */
function period(time: Time): string[] {
  const end = endOf(time);
  if (!time.all_day) return [`DTSTART:${utc(time.start)}`, ...(end ? [`DTEND:${utc(end)}`] : [])];
  const date = (at: string, later = 0) => utc(Date.parse(at.slice(0, 10)) + later).slice(0, 8);
  return [`DTSTART;VALUE=DATE:${date(time.start)}`, `DTEND;VALUE=DATE:${date(end ?? time.start, day)}`];
}

/** Undefined while the event has no time. A later file of the same room updates the entry that an earlier one made. */
export function calendar(id: string, room: Room, now: number): string | undefined {
  const time = eventTime(room);
  const cancelled = room.ended === "cancelled";
  return time && [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//deliberd//Rooms//EN",
    "BEGIN:VEVENT",
    `UID:${escaped(id)}@deliberd`,
    `DTSTAMP:${utc(now)}`,
    `SEQUENCE:${room.when.revision + (cancelled ? 1 : 0)}`,
    ...period(time),
    `STATUS:${cancelled ? "CANCELLED" : room.when.state === "set" ? "CONFIRMED" : "TENTATIVE"}`,
    `SUMMARY:${escaped(room.title)}`,
    `DESCRIPTION:${escaped(whoDoesWhat(room))}`,
    "END:VEVENT",
    "END:VCALENDAR",
  ].map(folded).join("");
}
