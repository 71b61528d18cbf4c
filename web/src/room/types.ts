// The feed's key "room" and the routes' bodies, as node/internal/room and internal/service/coalitionstart define them.
import type { Message } from "../catalog/index.js";

export type Phase = "gather" | "brief" | "work" | "decide" | "commit" | "make" | "live" | "ended";

export interface Option { id: string; label: string }
export interface Key { x: string; kid: string }
export interface Line { id: string; at: string; seat: string; by: string; text: string }
export interface Stop { id: string; at: string; seat: string; to: string; policy: string; explain: string }

export interface Member { seat: string; role: string; label: string; kind: string; you: boolean; owner: boolean; signed: boolean; state: string }

export interface Need {
  id: string; title: string; detail: string; status: string; assignee?: string;
  offers: { seat: string; minutes: number; effort: string }[];
}

export interface Plan {
  id: string; label: string; minutes: number; accepted: string[]; chosen: boolean;
  assignments: { need_id: string; seat: string; minutes: number }[];
}

export interface Result { id: string; need_id: string; title: string; by: string; source: string; messages: Message[]; replaced_by?: string }

export interface Device {
  device: string; label: string; template: string; owner: string; state: string; needs: string[];
  readings: { field: string; value: number; unit: string; over: boolean }[];
  hours: string[]; minutes?: number; limit?: number; prerequisites: string[];
  holds: { need_id: string; start: string; status: string }[];
}

/** What a device measures, in its configuration. */
export interface Field { id: string; unit?: string; threshold?: number | null }

export interface Question {
  id: string; kind: string; text: string; why: string; options: Option[]; multiple: boolean; unit?: string; max?: number;
  public: boolean; status: string; answer?: unknown;
}

/** An open consent request. */
export interface Ask { interrupt_id: string; kind: string; subject: string; need_id?: string; message: string; options?: Option[]; expires?: string }

export interface Room {
  phase: Phase;
  goal: string;
  closes: string;
  ended?: string;
  pack?: string;
  vocabulary?: Record<string, string | { one: string; other: string }>;
  model: boolean;
  seats: Member[];
  begin: { can: boolean; open_seats: number };
  needs: Need[];
  slots: (Option & { start: string; end: string })[];
  common: { slots: string[]; count_private: number; compared: number } | null;
  sets: (Option & { values: string[]; count: number; count_private: number; compared: number })[];
  talk: Line[];
  plans: Plan[];
  plan_notes: string[];
  results: Result[];
  change: { at: string; seat: string; text: string; needs: string[] } | null;
  stops: Stop[];
  activity: { id: string; at: string; seat: string; tool: string; args: string; result: string; status: string }[];
  devices: Device[];
  mine: {
    seat: string; brief: Question[]; brief_closes?: string; asks: Ask[]; feed: Line[]; for_you: string;
    tasks: { task_id: string; title: string; status: string; can_done: boolean }[];
  };
}

/** One viewer's state on the feed. */
export interface FeedState {
  room?: Room;
  events?: Record<string, { type: string; seq: number; payload: unknown }>;
  cost_meter?: { spent: number | string; currency: string; calls: number };
}

/** The payload of a coalition.propose event. */
export interface Proposed { plans?: { plan_id: string; objective_scores?: Record<string, number> }[] }

export interface Charter { rules: string[]; deadline: string; deciders: string[]; revision: number }

export interface Door { coalition_id: string; goal: string; code: string; link: string; roles: Option[]; seats: number; filled: number; open: boolean; pack?: string }

export interface Joined { coalition_id: string; participant: string; token: string; host_key: Key }

export interface StandingRoom { goal: string; code: string; seats: number; filled: number; open: boolean; ends_at: string }

export interface Pack { name: string; version: string; examples: string[] }

export interface Draft {
  goal: string; pack: { name: string; version: string } | null; roles: (Option & { count: number })[]; needs: string[]; deadline: string; deciders: string;
}

export interface Proposal { draft: Draft; suggested: { name: string; version: string; why: string } | null }
