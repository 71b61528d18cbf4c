// What a verifier requires of an approval, as `deliberd proof verify` checks it. See docs/reference/approvals.md#verifying.
import { checkAssertions, parseKeys, recordOfApproval, vouch, type ApprovalRecord, type Key } from "./approvers.js";
import { hashOf, isPlain } from "./canonical.js";
import { InputError, ProofError, reading } from "./errors.js";
import type { Verified } from "./proof.js";

/** The flags of `deliberd proof verify`. */
export interface Expected {
  /** The action. For a tool call, `server`, `tool` and `arguments` are enough. */
  call?: object;
  callSha256?: string;
  approvals?: number;
  /** Only these count. Without `approvals`, nobody else may have approved. */
  approvers?: readonly string[];
  /** DOMAIN or DOMAIN@VERSION: the record whose rule must have decided, without a reset since that version. */
  rule?: string;
  /** The number of different operators among the approvers. */
  operators?: number;
  /** The content of a keys file. Only a yes that one of its keys has signed for the call counts. It needs the call and `approvals`. */
  keys?: string;
  /** Only approvers count who have used a passkey; with `keys`, a listed one. */
  passkeys?: boolean;
  standing?: boolean;
  emergency?: boolean;
}

export type { ApprovalRecord };

const stop = "do not carry out the call";
const ruleForm = /^([^@]+)(?:@(0*[1-9]\d*))?$/;

const isCount = (value: unknown) => Number.isInteger(value) && Number(value) >= 1;
const isFlag = (value: unknown) => value === undefined || typeof value === "boolean";

/** What each option must be. A requirement cannot be undefined: an unset variable must not turn a check off. */
const forms: Record<keyof Expected, [fits: (value: unknown) => boolean, what: string]> = {
  call: [isPlain, "a plain object"],
  callSha256: [(value) => typeof value === "string" && /^[0-9a-f]{64}$/i.test(value), "64 hex digits"],
  approvals: [isCount, "a whole number from 1"],
  approvers: [(value) => Array.isArray(value) && value.length > 0, "a list of ids"],
  rule: [(value) => typeof value === "string" && ruleForm.test(value) && Number.isSafeInteger(Number(value.split("@")[1] ?? 1)), "DOMAIN or DOMAIN@VERSION"],
  operators: [isCount, "a whole number from 1"],
  keys: [(value) => typeof value === "string", "the content of a keys file"],
  passkeys: [(value) => typeof value === "boolean", "true or false"],
  standing: [isFlag, "true or false"],
  emergency: [isFlag, "true or false"],
};

const invalid = (message: string) => new InputError("malformed", message, 'give options such as { call, rule: "acme.deploy", approvals: 2 }');

/** Throws InputError for what cannot be required. Returns the keys. */
export function validate(expected: Expected): Key[] | undefined {
  for (const [name, value] of Object.entries(expected)) {
    if (!Object.hasOwn(forms, name)) throw invalid(`there is no option ${name}`);
    const [fits, what] = forms[name as keyof Expected];
    if (!fits(value)) throw invalid(`${name} is not ${what}`);
  }
  const { call, callSha256, approvals, operators, standing } = expected;
  if (call && callSha256) throw invalid("give either call or callSha256");
  if (expected.passkeys && standing) throw invalid("passkeys exclude standing, because nobody signs the later calls");
  if (expected.keys === undefined) return undefined;
  const keys = parseKeys(expected.keys);
  if (!(call ?? callSha256) || !approvals || standing) throw invalid("keys need the call and approvals, and exclude standing, because nothing is taken from the nodes");
  if (operators && keys.some((key) => !key.operator && !key.emergency)) throw invalid("with operators, each line of the keys needs operator=NAME, from `deliberd proof key --operator NAME`");
  return keys;
}

/** Throws ProofError unless a verified proof approves what is expected. Returns the approvers that it has counted. */
export async function requireApproval(verified: Verified, expected: Expected = {}): Promise<string[]> {
  const [keys, sha256] = [validate(expected), await hashIn(expected)];
  return reading("the record of approval", async () => {
    const record = recordOfApproval(verified);
    if (!record) throw new ProofError("no_approval", "the proof does not say who approved what", "prove the event that ended a tool call or a round with approvals");
    checkOutcome(record, sha256, expected);
    if (expected.rule) checkRule(record.rule, expected.rule);
    await checkAssertions(verified, record);
    return count(verified, record, { ...expected, keys, sha256 });
  });
}

async function hashIn({ call, callSha256 = "" }: Expected): Promise<string> {
  if (!call) return callSha256.toLowerCase();
  const { type, ...content } = call as Record<string, unknown>;
  return hashOf(type === "tool_call" && Object.keys(content).sort().join() === "arguments,server,tool" ? content : call);
}

function checkOutcome(record: ApprovalRecord, sha256: string, { emergency, standing }: Expected) {
  if (sha256 && ![record.call_sha256, record.content_sha256].includes(sha256)) throw new ProofError("other_call", "the proof is about another call", stop);
  if (!record.approved && !record.emergency) throw new ProofError("not_approved", "the proof shows that the call was not approved", stop);
  if (!record.approved && !emergency) {
    const message = `the call has not met its rule: ${record.emergency?.id} has ended the decision as an emergency`;
    throw new ProofError("emergency_approval", message, `${stop}, or accept that with emergency: true`);
  }
  if (record.standing?.length && !standing) {
    throw new ProofError("standing_approval", "nobody has seen this call: a standing approval has covered it", `${stop}, or accept that with standing: true`);
  }
}

function checkRule(rule: ApprovalRecord["rule"], wanted: string) {
  const [domain = "", digits = 1] = wanted.split("@");
  const version = Number(digits);
  if (rule?.domain !== domain) throw new ProofError("other_rule", `the call was not decided under the rule of ${domain}`, stop);
  if (!(rule.version >= version)) {
    throw new ProofError("other_rule", `the call was decided under version ${rule.version} of ${domain}, before version ${version}`, `${stop}; have it proposed again`);
  }
  if ((rule.reset ?? 0) > version) {
    const fix = `${stop}; if its members confirm the new rule, require ${domain}@${rule.reset}`;
    throw new ProofError("other_rule", `the rule of ${domain} was reset at version ${rule.reset}`, fix);
  }
}

async function count(end: Verified, record: ApprovalRecord, expected: Omit<Expected, "keys"> & { keys: Key[] | undefined; sha256: string }) {
  const { sha256, approvers, approvals, passkeys, operators = 0 } = expected;
  const keys = expected.keys?.filter((key) => key.passkey ?? !passkeys);
  const declarer = record.approved ? undefined : record.emergency;
  const [described, named] = declarer ? [[declarer], [declarer.id]] : [record.approvers ?? [], record.approved_by ?? []];
  const least = declarer ? 1 : (approvals ?? named.length);
  /** With their operators. */
  const counted = new Map<string, string>();
  let doubts = "";
  for (const principal of [...new Set(named)].sort()) {
    const { operator = "", answer, passkey } = described.find(({ id }) => id === principal) ?? {};
    let found: string | { operator: string } = { operator };
    if (approvers && !approvers.includes(principal)) found = "is not a permitted approver";
    else if (keys) found = await vouch(keys, answer, { end, hashes: [sha256], principal, emergency: Boolean(declarer) });
    else if (passkeys && !passkey) found = "has not used a passkey";
    if (typeof found === "string") doubts += `; ${principal} ${found}`;
    else counted.set(principal, found.operator);
  }
  if (counted.size < least) throw new ProofError("too_few_approvals", `${counted.size} of the ${least} required approvals count${doubts}`, stop);
  const different = new Set([...counted.values()].filter(Boolean)).size;
  if (!declarer && different < operators) throw new ProofError("too_few_operators", `the approvers are of ${different} different operators, not ${operators}`, stop);
  return [...counted.keys()];
}
