// How far the room has come, and for whom it waits.
import { html, nothing } from "lit";
import { count, names } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { text } from "../ui/text.js";
import { owesAnswer } from "./answer.js";
import { absent, awaitsTime, jobsOf, labelOf, me, organizes, ownerName, toRecheck } from "./outline.js";
import { timeOf } from "./times.js";
import type { Awaited, Phase, Room } from "./types.js";

const steps = ["Answer", "Agree", "Do it"];
const stepOf: Record<Phase, number> = { gather: 0, brief: 0, work: 1, decide: 1, commit: 1, make: 2, live: 2, ended: 3 };

/** In the order in which a person is asked. */
const duties: Record<Awaited["for"], string> = { answer: "to answer", charter: "to say go ahead", time: "to pick a time", plan: "to agree", job: "to confirm" };

export function dutyOf(room: Room, seat: string) {
  const what = room.awaited.find((one) => one.seat === seat)?.for;
  return !what || (what === "plan" && awaitsTime(room)) ? undefined : duties[what];
}

export const waitsForMe = (room: Room) => owesAnswer(room) || dutyOf(room, room.mine.seat) !== undefined || toRecheck(room).length > 0
  || (me(room)?.state !== "late" && room.mine.asks.some(({ kind }) => kind !== "plan"));

function waits(room: Room): string[] {
  const seats = room.seats.toSorted((a, b) => Number(b.you) - Number(a.you));
  const all = Object.values(duties).flatMap((duty) => {
    const who = seats.filter(({ seat }) => dutyOf(room, seat) === duty).map(({ seat, you }) => (you ? "you" : labelOf(room, seat)));
    return who.length > 0 ? [`${names(who)} ${duty}`] : [];
  });
  return absent(room) > 0 ? [...all, `${count(absent(room), "more person", "more people")} to join`] : all;
}

const unclaimed = (room: Room) => jobsOf(room).filter(({ assignee }) => !assignee).length;

function status(room: Room): string {
  const all = waits(room);
  if (all.length > 0) return `Waiting for ${all.join(", and for ")}.`;
  if (room.phase === "gather" && room.begin.open_seats > 0) return `Waiting for more people, or for ${ownerName(room)} to go on.`;
  if (stepOf[room.phase] < 2 && room.plan_notes.length === 0) return "Working out the plan…";
  if (unclaimed(room) > 0) return `${count(unclaimed(room), "job still needs", "jobs still need")} somebody.`;
  const doubted = jobsOf(room).filter(({ recheck }) => recheck).length;
  if (doubted > 0) return `The plan is agreed. ${count(doubted, "job needs", "jobs need")} checking for the new date.`;
  return jobsOf(room).every((need) => need.status === "done") ? "Every job is done." : "The plan is agreed.";
}

export function progress(room: Room) {
  if (room.phase === "ended") return nothing;
  const settled = unclaimed(room) === 0 && ["set", "none"].includes(room.when.state);
  const now = owesAnswer(room) ? 0 : Math.min(stepOf[room.phase], settled ? 2 : 1);
  const { brief_closes = "" } = room.mine;
  const limited = Date.parse(brief_closes) > Date.now() && Date.parse(brief_closes) < Date.parse(room.closes) && room.awaited.some((one) => one.for === "answer");
  return html`<ol class="progress" aria-label="Progress">${steps.map((label, i) => html`<li class=${i <= now ? "reached" : ""} aria-current=${i === now ? "step" : nothing}>${label}</li>`)}</ol>
    <p class="for-you" role="status">${icon("info")}<span class="grow">${text(status(room))}
      ${limited ? html`<small>Answers are due by ${timeOf(brief_closes)}.</small>` : nothing}
      ${organizes(room) && room.awaited.length > 0 && !waitsForMe(room) ? html`<small>No reply? Under People, you can go on without somebody.</small>` : nothing}</span></p>`;
}
