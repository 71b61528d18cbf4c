// The overview in the words that the card, the summary and the calendar file share.
import type { Availability, GuestNote, Job, Overview, Person, Place } from "./overview-types.js";
import { timeInWords } from "./times.js";

export const availabilities: Record<Availability, string> = { yes: "Yes", if_need_be: "If need be", no: "No" };

/** The event's time. The only time on offer stands for it until it is settled. */
export const eventTime = ({ when, times }: Pick<Overview, "when" | "times">) =>
  when ?? (times.length === 1 ? times[0] : undefined);

/** A rota has no time of its own, and takes the zone of its jobs. */
export const eventZone = ({ times, jobs }: Overview) =>
  [...times, ...jobs.map(({ time }) => time)].find((time) => time?.zone)?.zone;

export const isRota = ({ times, jobs }: Pick<Overview, "times" | "jobs">) =>
  times.length === 0 && jobs.some(({ time }) => time);

/** The turns of a rota share a title, so only the time tells them apart. */
export const jobName = ({ title, time }: Pick<Job, "title" | "time">, words = timeInWords) =>
  time ? `${title} (${words(time)})` : title;

export function whenInWords(overview: Pick<Overview, "when" | "times" | "jobs">, words = timeInWords): string {
  const time = eventTime(overview);
  if (time) return words(time);
  if (isRota(overview)) return "On the dates of the jobs";
  return overview.times.length === 0 ? "No fixed time" : "Time not chosen yet";
}

export const noteHeading = ({ outdated }: GuestNote) =>
  `Note from the invitation${outdated ? ", before the date changed" : ""}`;

export const freePlaces = (job: Job) => job.places.filter(({ state }) => state === "open");

export const takenPlaces = (job: Job) => job.places.filter(({ state }) => state !== "open");

/** Whether somebody has a place in a job that is still to do. */
export const isHeldBy = (job: Job, holder: string) =>
  job.places.some(({ seat, state }) => seat === holder && state !== "done");

export const holderName = (place: Place) => place.name || "Somebody else";

/** What a job still lacks, or "" if it is full. */
export function vacancy(job: Job): string {
  if (job.everybody) return "Everybody";
  const free = freePlaces(job).length;
  if (free === 0) return "";
  return job.places.length === 1 ? "Nobody yet" : `${free} of ${job.places.length} places free`;
}

export const viewerOf = ({ people, you }: Overview) => people.find(({ seat }) => seat === you.seat);

export const placesLeft = ({ limit = 0, free = 0 }: Pick<Overview, "limit" | "free">) =>
  free > 0 ? `${free} of ${limit} places free` : `Full at ${limit}`;

type Group = [heading: string, names: string[], heads: number];

/** People under headings such as "Coming", from shared answers only. The heads include their companions. */
export function attendance(overview: Overview): Group[] {
  const time = eventTime(overview);
  const headings = {
    yes: "Coming",
    if_need_be: "If need be",
    waiting: "Waiting list",
    no: "Cannot come",
    unknown: time ? "Answered privately" : "People",
    silent: "No answer yet",
  };
  const groupOf = ({ waiting, coming, times, answered }: Person) =>
    waiting ? "waiting" : coming || (time && times[time.id]) || (answered ? "unknown" : "silent");
  const inLine = overview.people.toSorted((a, b) => (a.waiting ?? 0) - (b.waiting ?? 0));
  return Object.entries(headings).flatMap<Group>(([group, heading]) => {
    const people = inLine.filter((person) => groupOf(person) === group);
    const names = people.map(({ name, brings }) => (brings ? `${name} +${brings}` : name));
    const heads = people.reduce((sum, { brings = 0 }) => sum + 1 + brings, 0);
    return heads > 0 ? [[heading, names, heads]] : [];
  });
}
