// What differs between two records, in words. People sign what they read here, so no list of names is cut short, and a
// field without words is still reported.
import { canonical } from "../../../sdk/typescript/src/canonical.js";
import { groupsOf, guardOf, ownerRoles, pinsOf, switches, type DomainRecord, type Rule } from "./records.js";

export interface Difference {
  topic: string;
  before?: string | undefined;
  after: string;
}

const conjunction = new Intl.ListFormat("en-GB");

export const everybody = (ids: string[]) => conjunction.format(ids.toSorted()) || "Nobody";

const someOf = (need: number, ids: string[]) =>
  (need === ids.length ? everybody(ids) + (need > 1 ? " together" : "") : `${need} of ${everybody(ids)}`);

function who(rule: Rule) {
  const groups = groupsOf(rule).map(({ need, members, holders }) =>
    (holders ? `${need} of those who may approve in ${holders}` : someOf(need, Object.keys(members ?? {}))));
  return groups.join(", and also ") + ((rule.operators ?? 0) > 1 ? `, from ${rule.operators} different operators` : "");
}

function changers(record: DomainRecord) {
  const owners = record.owners ?? [];
  const { rule, owners: needed } = guardOf(record, owners.length);
  const members = rule && who(rule) + (rule.passkey ? ", each with a passkey" : "");
  return [members, needed > 0 && someOf(needed, owners)].filter(Boolean).join(", and also ");
}

function topics(record: DomainRecord): Record<string, string> {
  const { domain, owners, rule, readers } = record;
  const ticks = Object.entries(switches).map(([name, label]) => [label, rule?.[name as keyof Rule] ? "Yes" : "No"] as const);
  return {
    "Applies to": domain,
    "Who approves": rule ? who(rule) : "Those whom the owners allow",
    "The agent's owner": ownerRoles[rule?.owner ?? ""],
    ...Object.fromEntries(ticks),
    "Who may act alone in an emergency": everybody(Object.keys(rule?.emergency ?? {})),
    "Who can change the rule": changers(record),
    "Who can read requests": readers === "members" ? "Only those involved" : "Everybody",
    "Owned by": everybody(owners ?? []),
  };
}

/** Those who would sign with another key, in any of their seats. */
function rekeyed(before: DomainRecord, after: DomainRecord) {
  const keysOf = (record: DomainRecord, id: string) => pinsOf(record).filter((one) => one.id === id).map(({ pin }) => pin);
  return [...new Set(pinsOf(after).map(({ id }) => id))].filter((id) => {
    const [old, now] = [keysOf(before, id), keysOf(after, id)];
    return old.length > 0 && canonical(old) !== canonical(now) && new Set([...old, ...now]).size > 1;
  });
}

/** The fields that no topic covers. The policy has a diff of its own. */
function unworded(record: DomainRecord) {
  const rest = (part: object | undefined, ...worded: string[]) =>
    Object.fromEntries(Object.entries(part ?? {}).filter(([name]) => !worded.includes(name)));
  const groups = [record.rule, record.change].flatMap(groupsOf).map((group) => rest(group, "need", "members", "holders"));
  return canonical([
    rest(record, "domain", "owners", "rule", "change", "readers", "policy"),
    rest(record.rule, "groups", "operators", "owner", "emergency", ...Object.keys(switches)),
    rest(record.change, "groups", "operators", "passkey"),
    groups.filter((group) => Object.keys(group).length > 0),
  ]);
}

export function differences(before: DomainRecord, after: DomainRecord): Difference[] {
  const [earlier, ids] = [topics(before), rekeyed(before, after)];
  const found: Difference[] = Object.entries(topics(after))
    .map(([topic, value]) => ({ topic, before: earlier[topic], after: value }))
    .filter((one) => one.before !== one.after);
  if (ids.length > 0) found.push({ topic: "Who signs with another key", after: everybody(ids) });
  if (unworded(before) !== unworded(after)) {
    found.push({ topic: "Other settings", after: "Changed: read them under Technical details" });
  }
  return found;
}
