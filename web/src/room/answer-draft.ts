// What the answer form holds: the person's taps, over their saved answer. No job is ticked for them.
import type { Answer, Availability, Job, Overview, Time, Want } from "./overview-types.js";
import { freePlaces, isHeldBy, viewerOf } from "./overview-words.js";

export interface Taps {
  times: Record<string, Availability>;
  jobs: Record<string, Want>;
  brings?: number;
}

export const withTaps = (old: Taps, { times, jobs, brings = old.brings }: Partial<Taps>): Taps =>
  ({ times: { ...old.times, ...times }, jobs: { ...old.jobs, ...jobs }, brings });

export class AnswerDraft {
  constructor(readonly overview: Overview, readonly taps: Taps) {}

  /** Somebody who has missed the poll is asked only about the time that was chosen. */
  get times(): Time[] {
    const { when, times, you } = this.overview;
    const polled = Object.keys({ ...you.times, ...this.taps.times }).some((id) => id !== when?.id);
    const added = when && you.times[when.id] && you.next === "answer";
    return when && !polled && !added ? [when] : times;
  }

  availability({ id }: Time): Availability | undefined {
    return this.taps.times[id] ?? this.overview.you.times[id];
  }

  get away(): boolean {
    const { when, times } = this.overview;
    return times.length > 0 && (when ? [when] : times).every((time) => this.availability(time) === "no");
  }

  get brings(): number {
    return this.away ? 0 : (this.taps.brings ?? viewerOf(this.overview)?.brings ?? 0);
  }

  holds(job: Job): boolean {
    return isHeldBy(job, this.overview.you.seat);
  }

  /** The node's rule for what a No gives back. internal/service/roomview has its reasons and its test vectors. */
  private givesBack(job: Job): boolean {
    const { you } = this.overview;
    const done = job.places.some(({ seat, state }) => seat === you.seat && state === "done");
    const requested = you.jobs[job.id] === "take" && !done;
    return (this.holds(job) || requested) && !job.apart && this.cancels;
  }

  private get cancels(): boolean {
    const { when, state, you } = this.overview;
    const counts = (time: Time) => !when || time.id === when.id || (state === "answering" && this.availability(time));
    const times = this.overview.times.filter(counts);
    return times.every((time) => this.availability(time) === "no") && times.some(({ id }) => you.times[id] !== "no");
  }

  /** A job that fills up after a tap stays in the form, so that the person learns of it when they send. */
  isAsked(job: Job): boolean {
    return freePlaces(job).length > 0 || this.holds(job) || job.id in this.taps.jobs;
  }

  /** People keep the jobs that they hold or have asked for, unless they drop out. */
  want(job: Job): Want | undefined {
    const tapped = this.taps.jobs[job.id];
    if (tapped) return tapped;
    if (this.givesBack(job)) return "refuse";
    const saved = this.overview.you.jobs[job.id];
    return saved === "take" || (this.holds(job) && saved !== "refuse") ? "take" : undefined;
  }

  /** What an answer must say about a job, if anything. */
  private statement(job: Job): Want | undefined {
    const saved = this.overview.you.jobs[job.id];
    const want = this.want(job);
    // A job that is still taken is sent again, because being counted in covers the jobs of the same answer.
    if (want === "take") return this.isAsked(job) ? want : undefined;
    const offered = saved !== undefined || this.holds(job);
    return offered && saved !== "refuse" ? "refuse" : undefined;
  }

  /** Throws if no new time is marked. Once one is, those that are left blank count as no. */
  answer(jobs: Job[]): Answer {
    const { you } = this.overview;
    const fresh = this.times.filter(({ id }) => !you.times[id]);
    if (fresh.length > 0 && !fresh.some((time) => this.availability(time))) {
      throw new Error("Say whether you can come: choose Yes, If need be or No.");
    }
    const wants = jobs.flatMap((job) => {
      const want = this.statement(job);
      return want ? [[job.id, want] as const] : [];
    });
    return {
      times: Object.fromEntries(this.times.map((time) => [time.id, this.availability(time) ?? "no"])),
      jobs: Object.fromEntries(wants),
      only_chosen: true,
      brings: this.brings,
    };
  }
}
