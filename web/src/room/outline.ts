// Who does what and when, as the page, the summary and the calendar file read it from the feed.
import { timeInWords } from "./times.js";
import type { Need, Plan, Room, Slot } from "./types.js";

export const memberAt = (room: Room, seat?: string) => room.seats.find((member) => member.seat === seat);

export const me = (room: Room) => memberAt(room, room.mine.seat);

export const labelOf = (room: Room, seat: string) => memberAt(room, seat)?.label || (seat === "host" ? "The room" : "A guest");

export const ownerName = (room: Room) => room.seats.find(({ owner }) => owner)?.label ?? "the organizer";

export const present = (room: Room) => room.seats.filter(({ state, removed }) => !["open", "left"].includes(state) && !removed);

/** Those who count: people and their own agents, unless they have left or only follow. */
export const party = (room: Room) => present(room).filter(({ kind, state }) => ["person", "agent"].includes(kind) && state !== "late");

/** The names of those who can make a time and who cannot, from shared answers only. */
export function attendance(room: Room, slot: string) {
  const who = (can?: boolean) => party(room).filter(({ times }) => times?.includes(slot) === can).map(({ label }) => label);
  return { can: who(true), cannot: who(false), unknown: who(undefined) };
}

export const stayingAway = (room: Room) => (room.when.slot ? attendance(room, room.when.slot).cannot : []);

export const takesPart = (room: Room) => room.phase !== "ended" && party(room).some(({ you }) => you);

export const organizes = (room: Room) => room.phase !== "ended" && me(room)?.owner === true;

export const jobsOf = (room: Room) => room.needs.filter(({ status }) => status !== "replaced");

export const titleOf = (room: Room, need: string) => room.needs.find(({ id }) => id === need)?.title ?? "Another job";

export const isHelpers = (room: Room, need: Need) => memberAt(room, need.assignee)?.kind === "helper";

export const wishOf = ({ mine }: Room, need: Need) => (need.takers.includes(mine.seat) ? "take" : need.refusers.includes(mine.seat) ? "refuse" : "any");

/** The viewer's open requests for a plan, which may consist of several proposals. */
export const asksFor = (room: Room, plan: Plan) => room.mine.asks.filter(({ kind, subject }) => kind === "plan" && plan.parts.includes(subject));

/** Nobody is asked to agree to a plan while the owner has its time to pick. */
export const awaitsTime = (room: Room) => room.awaited.some((one) => one.for === "time");

/** How many people the room still expects. */
export const absent = (room: Room) => (room.phase === "gather" && room.begin.can ? room.begin.open_seats : room.seats.filter(({ state }) => state === "open").length);

export const openPlans = (room: Room) => room.plans.filter((plan) => room.phase === "decide" || asksFor(room, plan).length > 0);

/** Who has a job, or would have it under a plan that is not agreed yet. */
export const holderOf = (need: Need, plan?: Plan) => plan?.jobs.find(({ need_id }) => need_id === need.id)?.seat || need.assignee;

export const resultOf = (room: Room, need: Need) => room.results.findLast((made) => made.need_id === need.id && !made.replaced_by);

export const doubtOf = (need: Need) => `${need.status === "done" ? "done" : "note written"} for the earlier date, not checked yet`;

/** The viewer's jobs to check against the new date, once that is settled. */
export const toRecheck = (room: Room) => room.phase === "ended" || !["set", "none"].includes(room.when.state) ? []
  : jobsOf(room).filter(({ recheck, assignee, status }) => recheck && assignee === room.mine.seat && ["committed", "done"].includes(status));

/** What stands for the holder of a job that has none. */
export function vacancy({ phase, plans, plan_notes, when }: Room) {
  if (phase === "ended" || plans.length === 0 || plan_notes.length > 0) return "Nobody yet";
  return ["set", "none"].includes(when.state) ? "Waiting for the new plan" : "Planned again once the date is settled";
}

/** A room's first times are numbered from s1, and no id is used again. */
export const retimed = (slots: Slot[]) => slots.some(({ id }, i) => id !== `s${i + 1}`);

/** Slots that rules made have an end that nobody gave. */
export const slotsOf = (room: Room): Slot[] => room.slots.map((slot) => (room.when.suggested ? { ...slot, end: undefined } : slot));

export const eventTime = (room: Room) => slotsOf(room).find(({ id }) => id === room.when.slot);

export function whenInWords(room: Room): string {
  const time = eventTime(room);
  return time ? timeInWords(time) : room.when.state === "none" ? "No fixed time" : "Time not chosen yet";
}
