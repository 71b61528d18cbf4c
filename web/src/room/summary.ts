// The overview as plain text, with the notes that people have written on their jobs.
import { doubtOf, needsOf, resultOf } from "./outline.js";
import type { Job, Place } from "./overview-types.js";
import {
  attendance, eventTime, holderName, jobName, noteHeading, takenPlaces, vacancy, whenInWords,
} from "./overview-words.js";
import { localTime } from "./times.js";
import type { Room } from "./types.js";

const remarks = { open: "", wanted: "signed up", proposed: "not confirmed", agreed: "", done: "done" };

function holder(room: Room, place: Place): string {
  const need = room.needs.find(({ id }) => id === place.need_id);
  const remark = need?.recheck ? doubtOf(need) : remarks[place.state];
  const booked = place.booked ? ` for ${localTime(place.booked)}` : "";
  return `${holderName(place)}${booked}${remark && ` (${remark})`}`;
}

function jobLines(room: Room, job: Job): string[] {
  const who = [...takenPlaces(job).map((place) => holder(room, place)), vacancy(job).toLowerCase()].filter(Boolean);
  const notes = needsOf(room, job).flatMap((need) => {
    const result = resultOf(room, need);
    if (!result?.text || result.draft) return [];
    const author = job.places.length > 1 && job.places.find(({ need_id }) => need_id === need.id)?.name;
    return (author ? `${author}: ${result.text}` : result.text).split("\n");
  });
  return [`- ${jobName(job, localTime)}: ${who.join(", ")}`, ...notes.map((line) => `  ${line}`)];
}

/** The note, the people and their jobs. What is not agreed yet is marked, and automatic drafts are left out. */
export function particulars(room: Room): string {
  const people = attendance(room.overview).map(([heading, names, heads]) =>
    `${heading}${heads > names.length ? ` (${heads})` : ""}: ${names.join(", ")}`);
  const note = room.overview.guest_note;
  const noted = note ? [`${noteHeading(note)}: ${note.text.replaceAll("\n", "\n  ")}`] : [];
  return [...noted, ...people, "", ...room.overview.jobs.flatMap((job) => jobLines(room, job))].join("\n").trimEnd();
}

export const timeIsSettled = ({ overview }: Room) => overview.when !== null && overview.state !== "choosing";

/** The plan for a chat. It has no link, since a link admits whoever reads it. */
export function summary(room: Room): string {
  const { overview } = room;
  return [
    room.ended === "cancelled" ? `Cancelled: ${overview.title}` : overview.title,
    `When: ${whenInWords(overview, localTime)}${eventTime(overview) && !timeIsSettled(room) ? " (not confirmed)" : ""}`,
    ...(overview.place ? [`Where: ${overview.place}`] : []),
    particulars(room),
  ].join("\n");
}
