// What a domain's record means. internal/rules/authority decides; this only lets pages say it beforehand.
import type { RegistryDomainResult } from "../api/generated.js";

export type DomainView = RegistryDomainResult;
export type DomainRecord = NonNullable<DomainView["record"]>;
export type Rule = NonNullable<DomainRecord["rule"]>;
export type Group = NonNullable<Rule["groups"]>[number];

export const groupsOf = (rule: Rule | undefined): Group[] => rule?.groups ?? [];

/** What a rule can switch on, as the form and the review word it. */
export const switches = {
  passkey: "Every yes needs a passkey",
  reason: "Every yes needs a reason",
  veto: "One rejection ends a request",
  standing: "Approvers may allow similar calls for a while",
};

export const ownerRoles = { "": "counts like anybody else", never: "never counts", only: "alone counts" };

/** Whether a pattern covers a domain, or all that another pattern does. */
export const encloses = (pattern: string, inner: string) =>
  pattern === inner || (pattern.endsWith("*") && `${inner}.`.startsWith(pattern.slice(0, -1)));

const isPinned = (rule: Rule | undefined) => groupsOf(rule).some((group) => !group.holders);

/** Who must agree to a change of a record: a number of its owners, and those whom a rule names. */
export interface Guard {
  owners: number;
  rule?: Rule;
}

export function guardOf(record: DomainRecord | undefined, owners: number): Guard {
  const majority = Math.floor(owners / 2) + 1;
  const { rule, change } = record ?? {};
  if (isPinned(change)) return { owners: 0, rule: change };
  if (!change && rule && isPinned(rule)) {
    return { owners: majority, rule: { groups: rule.groups, operators: rule.operators, passkey: rule.passkey } };
  }
  return {
    owners: Math.max(majority, Math.min(rule?.operators ?? 0, owners)),
    rule: change && { ...change, operators: Math.min(change.operators ?? 0, owners) },
  };
}

/** A member with the origin, or under `passkey` the passkey, that their answer must have. */
export interface Pin {
  id: string;
  pin: string;
  passkey: boolean;
}

export function pinsOf(record: DomainRecord | undefined): Pin[] {
  return [record?.rule, record?.change].flatMap((rule) =>
    [...groupsOf(rule).map((group) => group.members), rule?.emergency]
      .flatMap((members) => Object.entries(members ?? {}))
      .map(([id, pin]) => ({ id, pin, passkey: rule?.passkey ?? false })));
}

/** Those for whom a record names a key that the present one does not. */
export function newlyPinned(record: DomainRecord, current: DomainRecord | undefined): string[] {
  const known = new Set(pinsOf(current).map(({ id, pin }) => `${id} ${pin}`));
  return [...new Set(pinsOf(record).filter(({ id, pin }) => !known.has(`${id} ${pin}`)).map(({ id }) => id))];
}

/** Whether changing the rule takes less than meeting it. */
export function isEasierToChange({ rule, change }: DomainRecord) {
  if (!rule || !change) return false;
  const needed = (one: Rule, pinnedOnly: boolean) =>
    groupsOf(one).reduce((sum, group) => sum + (pinnedOnly && group.holders ? 0 : group.need), 0);
  return [true, false].some((pinnedOnly) => needed(change, pinnedOnly) < needed(rule, pinnedOnly))
    || (change.operators ?? 1) < (rule.operators ?? 1)
    || (!!rule.passkey && !change.passkey);
}

export const recordPath = (domain: string) => `#/rules/${encodeURIComponent(domain)}`;
