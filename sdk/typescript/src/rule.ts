import { InputError, ProofError } from "./errors.js";
import { validate, type Expected } from "./expected.js";

/** Who decides on a call. */
export interface Rule {
  approvers?: readonly string[];
  /** Instead of approvers: the members of this domain's rule decide, or without a rule its grant holders. */
  domain?: string;
  /** The yes votes that the call needs; more than half of the approvers by default, and in a domain what its rule asks for. */
  approvals?: number;
  vetoers?: readonly string[];
  /** The time within which the call must be decided: an hour by default, 7 days at most. */
  timeoutMs?: number;
  /** The time after its decision within which the call must start. The cluster refuses a later start. */
  startWithinMs?: number;
  /** Tells the approvers why they are asked. */
  reason?: string;
  /** Names the program to the approvers; the identity's id by default. */
  server?: string;
  /** With true, the approvers may also allow later calls with any arguments. With false, no later calls. */
  standing?: boolean;
  /** The approvers may also allow later calls that differ from this one only in these arguments. */
  mayVary?: readonly string[];
  /** Patterns of the names of arguments that the approvers and the log get only as a keyed hash. */
  secrets?: readonly string[];
  /** DOMAIN or DOMAIN@VERSION: the record whose rule must decide, without a reset since that version. */
  rule?: string;
  /** The number of different operators that the proof must show among the approvers. */
  operators?: number;
  /** The content of a keys file. Only a yes that one of its keys has signed for the call counts. */
  keys?: string;
  /** Whether only a yes with a passkey counts. The domain's rule must ask its members for one. */
  passkeys?: boolean;
  /** Whether one member's emergency permits the call too; false by default. */
  emergency?: boolean;
}

/** The body of agora.propose without the call. */
export interface Terms {
  voters?: string[];
  domain?: string;
  approvals: number;
  timeoutMs: number;
  startWithinMs?: number;
  vetoers?: string[];
}

/** What a request keeps of its rule, because the cluster does not check it. */
export interface Require extends Pick<Rule, "rule" | "operators" | "passkeys" | "emergency"> {
  keys?: true;
}

/** The fields that are read from agora.proposed. */
export interface Proposed {
  domain?: string;
  voters: string[];
  vetoers: string[] | null;
  actionHash: string;
  timeoutMs?: number;
  startWithinMs?: number;
}

const demands = ["rule", "operators", "keys", "passkeys", "emergency"];
const deciders = ["approvers", "domain", "approvals", "vetoers", "timeoutMs", "startWithinMs"];
const options = [...deciders, "reason", "server", "standing", "mayVary", "secrets", ...demands];
const week = 7 * 24 * 3600_000;
export const decade = 10 * 365 * 24 * 3600_000;

const invalid = (message: string) => new InputError("bad_rule", message, 'give a rule such as { approvers: ["ada", "ben"], approvals: 2 }');

function isNames(listed: unknown): listed is string[] {
  return Array.isArray(listed) && listed.every((name) => typeof name === "string");
}

function ids(listed: unknown = []): string[] {
  if (!isNames(listed)) throw invalid("approvers and vetoers are lists of ids");
  return [...new Set(listed)].sort();
}

/** Throws InputError for a rule that no call could meet. */
export function termsOf(rule: Rule, requester: string): Terms {
  const unknown = Object.keys(rule).find((name) => !options.includes(name));
  if (unknown) throw invalid(`a rule has no option ${unknown}`);
  const { mayVary = [], secrets = [] } = rule;
  if (!isNames(mayVary) || !isNames(secrets)) throw invalid("mayVary and secrets are lists of the names of arguments");
  const [voters, vetoers] = [ids(rule.approvers), ids(rule.vetoers)];
  const { approvals = Math.floor(voters.length / 2) + 1, timeoutMs = 3600_000, standing = true } = rule;
  if (voters.includes(requester)) throw invalid(`${requester} is this program's identity, and cannot approve its own calls`);
  const { domain } = rule;
  if (domain !== undefined && (rule.approvers || !domain || typeof domain !== "string")) throw invalid("give either approvers, or the name of a domain");
  if (rule.keys && offersStanding(rule)) throw invalid("keys exclude standing and mayVary, because no approver would sign the later calls");
  if (rule.rule && !domain) throw invalid("only a call in a domain can follow a rule; give domain too");
  if (rule.passkeys && !domain) throw invalid("only a domain's rule asks its approvers for passkeys; give domain too");
  if (rule.keys && domain && !rule.approvals) throw invalid("with keys, give approvals too, because the number is not taken from the nodes");
  if (!Number.isInteger(approvals) || approvals < 1 || (!domain && approvals > voters.length)) throw invalid(`${voters.length} approvers cannot give ${approvals} approvals`);
  if (!(timeoutMs >= 1000 && timeoutMs <= week) || typeof standing !== "boolean") throw invalid("timeoutMs is a number from 1000 to 604800000 (7 days), and standing is true or false");
  const terms: Terms = { ...(domain ? { domain } : { voters }), approvals, timeoutMs: Math.round(timeoutMs), ...(vetoers.length > 0 && { vetoers }) };
  // An unset variable must not turn the limit off.
  if ("startWithinMs" in rule) {
    const within = typeof rule.startWithinMs === "number" ? Math.round(rule.startWithinMs) : NaN;
    if (!(within >= 1000 && within <= decade)) throw invalid("startWithinMs is a time from 1000 ms to 10 years");
    terms.startWithinMs = within;
  }
  try {
    validate({ ...expectedOf(rule, terms), call: {} });
  } catch (error) {
    throw error instanceof InputError ? new InputError("bad_rule", error.message, error.fix) : error;
  }
  return terms;
}

/** What the proof of a call must show, apart from the call. */
export function expectedOf(rule: Rule, { voters, approvals }: Terms): Expected {
  const demanded = Object.fromEntries(Object.entries(rule).filter(([name]) => demands.includes(name)));
  return { ...demanded, ...(voters && { approvers: voters }), approvals, standing: offersStanding(rule) };
}

/**
 * Throws ProofError unless a round was opened in a rule's domain, with its vetoers and no more time to start.
 * The record of approval shows none of these, so this takes the round's proven agora.proposed. That leaves out revoked
 * vetoers, so it does not count against a round that was asked under this very rule.
 */
export function checkTerms(terms: Terms, proposed: Proposed | undefined, askedAsRuled: boolean): void {
  const { domain, vetoers = [], startWithinMs } = terms;
  const other = (message: string) => new ProofError("other_rule", message, "do not carry out the call");
  if (!domain && !vetoers.length && !startWithinMs) return;
  if (!proposed) throw other("no node proves the terms of the round");
  if (startWithinMs && (proposed.startWithinMs ?? Infinity) > startWithinMs) {
    throw other("the call was approved with more time to start than startWithinMs allows");
  }
  if (domain && proposed.domain !== domain) throw other(`the call was not decided by the domain ${domain}`);
  const missing = vetoers.filter((id) => !proposed.vetoers?.includes(id));
  if (missing.length && !askedAsRuled) throw other(`${missing.join(", ")} could not veto the call`);
}

export const offersStanding = (rule: Rule): boolean => rule.standing ?? rule.mayVary !== undefined;

export function requireOf({ rule, operators, passkeys, emergency, keys }: Rule): Require {
  const given = Object.entries({ rule, operators, passkeys, emergency, keys: keys !== undefined }).filter(([, value]) => value);
  return Object.fromEntries(given);
}

/** What the proof of a request must show to a process that does not know its rule. */
export function recordedExpectation({ keys, ...require }: Require): Expected {
  if (!keys) return { ...require, standing: !require.passkeys };
  throw new InputError("bad_rule", "the request needs its approvers' keys, which the cluster does not keep", "give its policy");
}

/** Reads an option that is a time. */
export function milliseconds(name: string, time: unknown): number {
  if (typeof time === "number" && !Number.isNaN(time)) return Math.max(time, 0);
  throw new InputError("malformed", `${name} is not a time`, "give a number of milliseconds");
}
