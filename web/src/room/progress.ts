// How far the room has come, and for whom it waits.
import { html, nothing } from "lit";
import { count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { text } from "../ui/text.js";
import { owesAnswer } from "./answer.js";
import { unplacedAsks } from "./consent.js";
import { jobsOf, myself, organizes, toRecheck } from "./outline.js";
import { timeOf } from "./times.js";
import type { Room } from "./types.js";

const steps = ["Answer", "Agree", "Do it"];
const stepOf = { answering: 0, choosing: 1, planning: 1, deciding: 1, agreed: 2, ended: 3 };

export const waitsForMe = (room: Room) =>
  room.overview.you.next !== "" || toRecheck(room).length > 0 || unplacedAsks(room).length > 0;

/** What the overview's headline leaves out. */
function hints(room: Room): string[] {
  if (myself(room)?.waiting) return ["You move up automatically when a place is free."];
  const { state, you, people } = room.overview;
  const { brief_closes = "" } = room.mine;
  const due = Date.parse(brief_closes);
  const limited = state === "answering" && due > Date.now() && due < Date.parse(room.closes);
  const jobs = jobsOf(room);
  const doubted = jobs.filter(({ recheck }) => recheck).length;
  const idle = !waitsForMe(room);
  const stuck = idle && state !== "answering" && people.some(({ awaited }) => awaited);
  return [
    limited && `On ${timeOf(brief_closes)}, the room goes on with those who have answered. `
      + "The others can still answer after that.",
    doubted > 0 && `${count(doubted, "job needs", "jobs need")} checking for the new date.`,
    doubted === 0 && jobs.length > 0 && jobs.every(({ status }) => status === "done") && "Every job is done.",
    stuck && organizes(room) && "No reply? Under People, you can go on without somebody.",
    idle && you.counted_in && state !== "agreed" && !organizes(room)
      && "Your answer is in. You are asked again only if the time or your job changes.",
  ].filter((hint) => hint !== false);
}

export function progress(room: Room) {
  if (room.phase === "ended") return nothing;
  const { state, headline } = room.overview;
  const now = owesAnswer(room) ? 0 : stepOf[state];
  const waiting = myself(room)?.waiting;
  const status = waiting ? `You are number ${waiting} on the waiting list.` : headline;
  const step = (label: string, i: number) =>
    html`<li class=${i <= now ? "reached" : ""} aria-current=${i === now ? "step" : nothing}>${label}</li>`;
  return html`<ol class="progress" aria-label="Progress">${steps.map(step)}</ol>
    <p class="for-you" role="status">${icon("info")}
      <span class="grow">${text(status)} ${hints(room).map((hint) => html`<small>${hint}</small>`)}</span></p>`;
}
