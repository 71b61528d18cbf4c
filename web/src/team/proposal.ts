// What is checked before a record is proposed, and the proposal itself.
import { canonical } from "../api/index.js";
import { act } from "../identity/index.js";
import { actWithPasskey } from "../identity/passkeys.js";
import { agreement, type Comparison } from "../inbox/domain.js";
import { policyFindings } from "../inbox/policy-check.js";
import { names } from "../ui/format.js";
import { preview, warningsOf } from "./defects.js";
import type { Directory, Domain } from "./directory.js";
import { groupsOf, guardOf, pinsOf, type DomainRecord, type Rule } from "./records.js";
import { fetchPinnables, Signers } from "./signers.js";

export interface Proposal {
  comparison: Comparison;
  /** Why it is not proposed. */
  obstacles: string[];
  warnings: string[];
  /** The proposer has a say, and a key that gives it. */
  agrees: boolean;
  /** Whether that needs a passkey, and which one the record pins. */
  passkey: boolean;
  pin: string | undefined;
}

function isWeaker(change: Rule, rule: Rule) {
  const needed = (one: Rule, pinnedOnly: boolean) =>
    groupsOf(one).reduce((sum, group) => sum + (pinnedOnly && group.holders ? 0 : group.need), 0);
  return [true, false].some((pinnedOnly) => needed(change, pinnedOnly) < needed(rule, pinnedOnly))
    || (change.operators ?? 1) < (rule.operators ?? 1)
    || (!!rule.passkey && !change.passkey);
}

function ruleWarnings(record: DomainRecord, { record: current, owners }: Domain): string[] {
  const known = pinsOf(current).map(({ id, pin }) => `${id} ${pin}`);
  const repinned = new Set(pinsOf(record).filter(({ id, pin }) => !known.includes(`${id} ${pin}`)).map((one) => one.id));
  const needsAll = groupsOf(guardOf(record, owners.length).rule)
    .some(({ need, members }) => members && need === Object.keys(members).length);
  return [
    repinned.size > 0 && `The pins of ${names([...repinned])} are new. Ask each whether it is the key that they made.`,
    record.rule && record.change && isWeaker(record.change, record.rule)
      && "A change asks for less than the rule does. Those who can change it could replace the rule, and approve alone.",
    needsAll && "A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps.",
    current?.rule?.standing && "A new version ends the standing approvals that were given under this one.",
  ].filter((warning) => typeof warning === "string");
}

/** Whether this browser's signature counts under the rule that guards the record. */
function hasSay(directory: Directory, signers: Signers, guard: Rule | undefined, owners: string[], origin?: string) {
  const { id, kind } = directory.me;
  const group = groupsOf(guard)[signers.able(guard, owners).findIndex((ids) => ids.includes(id))];
  return kind !== "operator" && !!group && (!group.members || !!guard?.passkey || group.members[id] === origin);
}

export async function prepare(directory: Directory, domain: Domain, draft: DomainRecord): Promise<Proposal> {
  const { record: current, owners, version } = domain;
  const { me } = directory;
  const record = { ...structuredClone(draft), owners };
  const previous = current?.domain === record.domain ? version?.version : undefined;
  const pinned = [...pinsOf(record), ...pinsOf(current)].map((pin) => pin.id);
  const [policy, pinnables] = await Promise.all([policyFindings(record, current), fetchPinnables([me.id, ...pinned])]);
  const signers = new Signers(directory, pinnables);
  const { rule: guard } = guardOf(current, owners.length);
  const origin = pinnables.get(me.id)?.find((one) => one.kids.includes(me.jwk.kid))?.pin;
  const agrees = hasSay(directory, signers, guard, owners, origin);
  const unchanged = previous && !domain.stale && canonical(record) === canonical(current);
  const empty = [record.rule, record.change].flatMap(groupsOf)
    .some(({ members }) => members && Object.keys(members).length === 0);
  const broken = unchanged || empty ? [] : warningsOf(await preview("registry.set_domain", { record, previous }));
  return {
    comparison: { record, previous, current, owners },
    obstacles: [unchanged && "Nothing has changed.", empty && "A group has no members.", ...policy.obstacles]
      .filter((obstacle) => typeof obstacle === "string"),
    warnings: [...policy.warnings, ...ruleWarnings(record, domain), ...broken],
    agrees,
    passkey: agrees && !!guard?.passkey,
    pin: groupsOf(guard).flatMap(({ members }) => members?.[me.id] ?? [])[0],
  };
}

export async function propose({ comparison, passkey, pin }: Proposal) {
  const [kind, body] = ["registry.set_domain", await agreement(comparison)];
  await (passkey ? actWithPasskey(kind, body, pin) : act(kind, body));
}
