// The bodies of POST /v1/genesis/draft and /v1/genesis/start.
import type { JobDraft } from "./job-editor.js";
import type { Time } from "./types.js";

export interface Draft {
  goal: string;
  title: string;
  times?: Time[];
  pack: { name: string; version: string } | null;
  roles: { id: string; label: string; count: number }[];
  needs: string[];
  deadline: string;
  deciders: string;
  place?: string;
  jobs?: JobDraft[];
  open_ended?: boolean;
  limit?: number;
}

export type Missing = "title" | "time" | "hour" | "people" | "jobs";

export interface Series { span: string; notice: string; dates: Time[]; job: string; places?: number }

export interface Proposal {
  draft: Draft;
  missing: Missing[];
  /** The parts of the goal that are in no field. */
  unused: string[];
  suggested: { name: string; version: string; why: string } | null;
  jobs: JobDraft[];
  place: string;
  open_ended: boolean;
  minutes?: number;
  series: Series | null;
}
