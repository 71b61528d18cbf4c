// The filters of the Activity page, as its address has them and as log.activity takes them.
import type { LogActivityParams } from "../api/generated.js";

export type Filter = Omit<LogActivityParams, "limit" | "cursor" | "proofs">;

const day = 86_400_000;

export const periods = {
  "1": "Last 24 hours",
  "7": "Last 7 days",
  "30": "Last 30 days",
  all: "Any time",
  chosen: "Choose days…",
};

export const kinds = {
  "": "Everything",
  call: "Calls",
  decision: "Decisions",
  standing: "Standing approvals",
  admin: "Operators' changes",
  gap: "Gaps",
};

export const results = {
  "": "Any result",
  allowed: "Allowed",
  deferred: "Left to the agent",
  denied: "Denied",
  approved: "Approved",
  accepted: "Accepted by the server",
  standing: "Standing approval",
  rejected: "Rejected",
  withdrawn: "Withdrawn",
  "timed-out": "Timed out",
  emergency: "Emergency",
  failed: "Failed",
};

const exact = ["actor", "owner", "project", "run", "result", "kind", "search"] as const;
const fields = ["days", "from", "to", ...exact] as const;

/** What the person has chosen. An empty value selects everything. */
export type Choice = Record<(typeof fields)[number], string>;

/** A link to one run or subject shows all of it, however old it is. */
const defaultPeriod = (choice: Choice) => (choice.run || choice.search ? "all" : "7");

export function readChoice(query: string): Choice {
  const address = new URLSearchParams(query);
  const choice = Object.fromEntries(fields.map((name) => [name, address.get(name) ?? ""])) as Choice;
  if (!Object.hasOwn(periods, choice.days)) choice.days = defaultPeriod(choice);
  return choice;
}

export function addressOf(choice: Partial<Choice>): string {
  const query = new URLSearchParams(Object.entries(choice).filter(([, value]) => value !== "")).toString();
  return query ? `/activity?${query}` : "/activity";
}

/** The start of a day in this browser's time zone, some days after a date. It is undefined for an empty field. */
function midnight(date: string, later: number): number | undefined {
  const start = new Date(`${date}T00:00`);
  const time = start.setDate(start.getDate() + later);
  return time > 0 ? time : undefined;
}

export function filterOf(choice: Choice, now: number): Filter {
  const filter: Record<string, string | number | undefined> = {};
  for (const name of exact) filter[name] = choice[name].trim() || undefined;
  if (filter.search && choice.search.startsWith(" ")) filter.search = choice.search; // the spaces mark a whole word
  if (choice.days === "chosen") {
    filter.since_ms = midnight(choice.from, 0);
    filter.until_ms = midnight(choice.to, 1);
  } else if (choice.days !== "all") {
    filter.since_ms = Math.round(now) - Number(choice.days) * day;
  }
  return Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== undefined));
}
