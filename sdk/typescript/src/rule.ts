import { InputError } from "./errors.js";

/** Who decides on a call. */
export interface Rule {
  approvers: readonly string[];
  /** The yes votes that the call needs; more than half of the approvers by default. */
  approvals?: number;
  vetoers?: readonly string[];
  /** The time within which the call must be decided, and may be continued: an hour by default, 7 days at most. */
  timeoutMs?: number;
  /** Tells the approvers why they are asked. */
  reason?: string;
  /** Names the program to the approvers; the identity's id by default. */
  server?: string;
  /** Whether the approvers may also allow calls like this one; true by default. */
  standing?: boolean;
}

/** The body of agora.propose without the call. */
export interface Terms {
  voters: string[];
  approvals: number;
  timeoutMs: number;
  vetoers?: string[];
}

const options = ["approvers", "approvals", "vetoers", "timeoutMs", "reason", "server", "standing"];
const week = 7 * 24 * 3600_000;

const invalid = (message: string) => new InputError("bad_rule", message, 'give a rule such as { approvers: ["ada", "ben"], approvals: 2 }');

function ids(listed: unknown = []): string[] {
  if (!Array.isArray(listed) || !listed.every((id) => typeof id === "string")) throw invalid("approvers and vetoers are lists of ids");
  return [...new Set(listed)].sort();
}

/** Throws InputError for a rule that no call could meet. */
export function termsOf(rule: Rule, requester: string): Terms {
  const unknown = Object.keys(rule).find((name) => !options.includes(name));
  if (unknown) throw invalid(`a rule has no option ${unknown}`);
  const [voters, vetoers] = [ids(rule.approvers), ids(rule.vetoers)];
  const { approvals = Math.floor(voters.length / 2) + 1, timeoutMs = 3600_000, standing = true } = rule;
  if (voters.includes(requester)) throw invalid(`${requester} is this program's identity, and cannot approve its own calls`);
  if (!Number.isInteger(approvals) || approvals < 1 || approvals > voters.length) throw invalid(`${voters.length} approvers cannot give ${approvals} approvals`);
  if (!(timeoutMs >= 1000 && timeoutMs <= week) || typeof standing !== "boolean") throw invalid("timeoutMs is a number from 1000 to 604800000 (7 days), and standing is true or false");
  return { voters, approvals, timeoutMs: Math.round(timeoutMs), ...(vetoers.length > 0 && { vetoers }) };
}
