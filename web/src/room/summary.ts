import { doubtOf, eventTime, jobsOf, labelOf, party, resultOf, stayingAway, vacancy, whenInWords } from "./outline.js";
import type { Need, Room } from "./types.js";

const remarks: Record<string, string> = { decided: " (not confirmed)", done: " (done)" };

function jobLines(room: Room, need: Need): string[] {
  const result = resultOf(room, need);
  const details = result?.text && !result.draft ? result.text.split("\n") : [];
  const remark = need.recheck ? ` (${doubtOf(need)})` : (remarks[need.status] ?? "");
  const who = need.assignee ? labelOf(room, need.assignee) + remark : vacancy(room).toLowerCase();
  return [`- ${need.title}: ${who}`, ...details.map((line) => `  ${line}`)];
}

function peopleLines(room: Room): string[] {
  const away = stayingAway(room);
  const rest = party(room).map(({ label }) => label).filter((label) => !away.includes(label));
  return Object.entries({ People: rest, "Cannot come": away }).flatMap(([heading, who]) => (who.length > 0 ? [`${heading}: ${who.join(", ")}`] : []));
}

/** The people and their jobs, without anything that a person has not agreed to or written. */
export const whoDoesWhat = (room: Room) =>
  [...peopleLines(room), "", ...jobsOf(room).flatMap((need) => jobLines(room, need))].join("\n");

/** The plan as plain text for a chat. It has no link, since a link admits whoever reads it. */
export const summary = (room: Room) => [
  room.ended === "cancelled" ? `Cancelled: ${room.title}` : room.title,
  `When: ${whenInWords(room)}${eventTime(room) && room.when.state !== "set" ? " (not confirmed)" : ""}`,
  whoDoesWhat(room),
].join("\n");
