// The overview in the words that the card, the summary and the calendar file share.
import type { Availability, Job, Overview, Person, Place } from "./overview-types.js";
import { timeInWords } from "./times.js";

export const availabilities: Record<Availability, string> = { yes: "Yes", if_need_be: "If need be", no: "No" };

/** The event's time. The only time on offer stands for it until it is settled. */
export const eventTime = ({ when, times }: Pick<Overview, "when" | "times">) =>
  when ?? (times.length === 1 ? times[0] : undefined);

export function whenInWords(overview: Pick<Overview, "when" | "times">): string {
  const time = eventTime(overview);
  if (time) return timeInWords(time);
  return overview.times.length === 0 ? "No fixed time" : "Time not chosen yet";
}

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

/** People's names under headings such as "Coming", from shared answers only. */
export function attendance(overview: Overview): [heading: string, names: string[]][] {
  const time = eventTime(overview);
  const headings = {
    yes: "Coming",
    if_need_be: "If need be",
    no: "Cannot come",
    unknown: time ? "Answered privately" : "People",
    silent: "No answer yet",
  };
  const groupOf = ({ coming, times, answered }: Person) =>
    coming || (time && times[time.id]) || (answered ? "unknown" : "silent");
  return Object.entries(headings).flatMap<[string, string[]]>(([group, heading]) => {
    const names = overview.people.filter((person) => groupOf(person) === group).map(({ name }) => name);
    return names.length > 0 ? [[heading, names]] : [];
  });
}
