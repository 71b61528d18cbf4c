// What the page reads from the feed beside the overview: seats, needs, proposals and results.
import type { Job } from "./overview-types.js";
import { jobName, viewerOf } from "./overview-words.js";
import type { Need, Plan, Room, Slot } from "./types.js";

export const memberAt = (room: Room, seat?: string) => room.seats.find((member) => member.seat === seat);

export const me = (room: Room) => memberAt(room, room.mine.seat);

export const labelOf = (room: Room, seat: string) => memberAt(room, seat)?.label || (seat === "host" ? "The room" : "A guest");

export const ownerName = (room: Room) => room.seats.find(({ owner }) => owner)?.label ?? "the organizer";

export const present = (room: Room) => room.seats.filter(({ state, removed }) => !["open", "left"].includes(state) && !removed);

/** Those who count: people and their own agents, unless they have left or only follow. */
export const party = (room: Room) => present(room).filter(({ kind, state }) => ["person", "agent"].includes(kind) && state !== "late");

export const myself = ({ overview }: Room) => viewerOf(overview);

/** A job for everybody is asked only of those who come. */
export const isAskedOfMe = (room: Room, job: Job) => job.everybody === true && myself(room)?.coming !== "no";

export const takesPart = (room: Room) => room.phase !== "ended" && party(room).some(({ you }) => you);

/** Latecomers and people who were left out can answer too. */
export const canAnswer = (room: Room) => takesPart(room) || (room.phase !== "ended" && !!myself(room));

export const organizes = (room: Room) => room.phase !== "ended" && me(room)?.owner === true;

export const jobsOf = (room: Room) => room.needs.filter(({ status }) => status !== "replaced");

export const titleOf = (room: Room, need: string) => room.needs.find(({ id }) => id === need)?.title ?? "Another job";

/** The title with the job's own time, if it has one. */
export function datedTitleOf(room: Room, need: string) {
  const job = room.overview.jobs.find(({ places }) => places.some(({ need_id }) => need_id === need));
  return job ? jobName(job) : titleOf(room, need);
}

export const isHelpers = (room: Room, need: Need) => memberAt(room, need.assignee)?.kind === "helper";

export const needsOf = (room: Room, job: Job) =>
  job.places.flatMap(({ need_id }) => room.needs.find(({ id }) => id === need_id) ?? []);

/** The viewer's open requests for a plan, which may consist of several proposals. */
export const asksFor = (room: Room, plan: Plan) => room.mine.asks.filter(({ kind, subject }) => kind === "plan" && plan.parts.includes(subject));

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

/** Slots that rules made have an end that nobody gave. */
export const slotsOf = (room: Room): Slot[] => room.slots.map((slot) => (room.when.suggested ? { ...slot, end: undefined } : slot));
