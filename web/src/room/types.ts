// The feed's key "room" and the routes' bodies, as node/internal/room and internal/service/coalitionstart define them.
import type { Message } from "../catalog/index.js";
import type { GuestNote, Job, Overview, Time as OverviewTime } from "./overview-types.js";

export type Phase = "gather" | "brief" | "work" | "decide" | "commit" | "make" | "live" | "ended";

export interface Option { id: string; label: string }
export interface Key { x: string; kid: string }
export interface Line { id: string; at: string; seat: string; by: string; text: string; automatic?: boolean }
export interface Stop { id: string; at: string; seat: string; to: string; policy: string; explain: string }

export interface Member {
  seat: string; role: string; label: string; kind: string; you: boolean; owner: boolean; state: string;
  removed?: boolean; reissued?: number; times?: string[]; joined_as?: string;
}

/** RFC 3339 with the author's offset. Whole days run from 00:00:00 of the first to 23:59:59 of the last. */
export interface Time { start: string; end?: string; all_day?: boolean; zone?: string }
export interface Slot extends Time { id: string }

export interface Need {
  id: string; title: string; detail: string; status: string; assignee?: string; takers: string[]; refusers: string[];
  offers: { seat: string; minutes: number }[]; asked_by?: string; recheck?: boolean;
}

export interface Plan {
  id: string; label: string; accepted: string[]; parts: string[];
  jobs: { need_id: string; seat: string }[];
}

export interface Result { id: string; need_id: string; by: string; kind: string; text?: string; draft?: boolean; messages: Message[]; replaced_by?: string }

export interface Device {
  device: string; label: string; template: string; owner: string; state: string; needs: string[];
  readings: { field: string; value: number; unit: string; over: boolean; under?: boolean }[];
  hours: string[]; time_zone?: string; minutes?: number; limit?: number; prerequisites: string[];
  holds: { need_id: string; start: string; end: string; status: string }[];
}

/** What a device measures, in its configuration. */
export interface Field { id: string; unit?: string; threshold?: number | null; lower_threshold?: number | null }

export interface Question {
  id: string; kind: string; text: string; why: string; options: Option[]; multiple: boolean; unit?: string; max?: number;
  public: boolean; status: string; answer?: unknown;
}

/** An open consent request. */
export interface Ask { interrupt_id: string; kind: string; subject: string; need_id?: string; message: string; options?: Option[]; expires?: string }

/** A model's proposal about a job. Only the person can act on it. */
export interface Advice { want: "take" | "refuse"; need_id: string }

export interface Room {
  overview: Overview;
  open_ended: boolean;
  may_mint: boolean;
  phase: Phase;
  title: string;
  goal: string;
  closes: string;
  ended?: string;
  pack?: string;
  vocabulary?: Record<string, string | { one: string; other: string }>;
  model: boolean;
  voice: boolean;
  photo: boolean;
  keeping: { readable_days: number; archive_after_days?: number; bytes_limit: number };
  seats: Member[];
  begin: { can: boolean; open_seats: number };
  needs: Need[];
  slots: Slot[];
  when: { state: "none" | "open" | "set" | "clash" | "choose"; slot?: string; suggested: boolean; revision: number };
  sets: (Option & { values: string[]; count: number })[];
  talk: Line[];
  plans: Plan[];
  plan_notes: string[];
  results: Result[];
  change: { at: string; seat: string; text: string; needs: string[] } | null;
  stops: Stop[];
  activity: { id: string; at: string; seat: string; tool: string; args: string; result: string; status: string }[];
  devices: Device[];
  mine: {
    seat: string; brief: Question[]; brief_closes?: string; asks: Ask[]; feed: Line[]; objects: boolean; advice?: Advice;
    /** All that is or was in the viewer's calendar. The event itself has no job. */
    dated?: { job: string; title: string; time: Time }[];
  };
}

/** One viewer's state on the feed. */
export interface FeedState {
  room?: Room;
  events?: Record<string, { type: string; seq: number; on_behalf_of: string; payload: unknown }>;
  cost_meter?: { spent: number | string; currency: string; calls: number };
}

export interface Charter { rules: string[]; deadline: string; deciders: string[]; revision: number }

export interface Door {
  coalition_id: string; title: string; goal: string; code: string; link: string; roles: Option[]; pack?: string;
  slots: OverviewTime[]; when: OverviewTime | null; place: string; job_list: Job[]; guest_note?: GuestNote;
  seats: number; filled: number; coming: number; open: boolean; open_ended: boolean; limit?: number; free?: number;
}

export interface Joined { coalition_id: string; participant: string; token: string; host_key: Key }

export interface StandingRoom { goal: string; code: string; seats: number; filled: number; open: boolean; ends_at: string }

export interface Pack { name: string; version: string; needs: string[]; examples: string[] }
