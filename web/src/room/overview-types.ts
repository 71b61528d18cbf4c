// The one description of a room, and the responses to it, as internal/service/roomview defines them.

export type Availability = "yes" | "if_need_be" | "no";

export type Want = "take" | "any" | "refuse";

/** RFC 3339 with the author's offset. The end repeats the start if none was given. */
export interface Time {
  id: string;
  label: string;
  start: string;
  end: string;
  all_day?: boolean;
  /** The IANA name of the zone in which it takes place. */
  zone?: string;
}

export interface Person {
  seat: string;
  name: string;
  owner: boolean;
  answered: boolean;
  /** Shared answers, by the time's id. */
  times: Record<string, Availability>;
  coming: Availability | "";
  decides: boolean;
  awaited: "answer" | "charter" | "time" | "plan" | "job" | "";
  phone?: string;
  /** How many others come with them. */
  brings?: number;
  /** Their number on the waiting list. `coming` is then "no". */
  waiting?: number;
}

/** One person's share of a job. */
export interface Place {
  need_id: string;
  state: "open" | "wanted" | "proposed" | "agreed" | "done";
  /** Empty if the place is open, or its holder has not disclosed it. */
  seat: string;
  name: string;
  booked?: Time;
}

export interface Job {
  id: string;
  title: string;
  detail?: string;
  time?: Time;
  /** It can be done without coming to the event. */
  apart?: boolean;
  /** It is asked of all who come, and has no places. */
  everybody?: boolean;
  places: Place[];
}

/** A consent request. */
export interface Subject {
  kind: "charter" | "plan" | "commitment";
  id: string;
  revision: number;
}

export interface You {
  seat: string;
  next: "answer" | "agree" | "choose" | "";
  times: Record<string, Availability>;
  jobs: Record<string, Want>;
  shares: boolean;
  counted_in: boolean;
  signs: Subject[];
}

export interface GuestNote { text: string; outdated?: boolean }

export interface Overview {
  title: string;
  guest_note?: GuestNote;
  place: string;
  state: "answering" | "choosing" | "planning" | "deciding" | "agreed" | "ended";
  headline: string;
  when: Time | null;
  times: Time[];
  people: Person[];
  jobs: Job[];
  notes: string[];
  you: You;
  /** The most people who can come, and how many more fit. */
  limit?: number;
  free?: number;
  digest: string;
}

/** What it leaves out stays as it was. */
export interface Answer {
  times?: Record<string, Availability>;
  jobs?: Record<string, Want>;
  share?: boolean;
  charter?: number;
  only_chosen?: boolean;
  brings?: number;
  count_me_in?: boolean;
}

export interface Agreement {
  digest: string;
  count_me_in?: boolean;
}
