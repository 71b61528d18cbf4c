// What is checked before a record is proposed, and the proposal itself.
import { canonical } from "../api/index.js";
import { act } from "../identity/index.js";
import { actWithPasskey } from "../identity/passkeys.js";
import { agreement, type Comparison } from "../inbox/domain.js";
import { policyFindings } from "../inbox/policy-check.js";
import { preview, warningsOf } from "./defects.js";
import type { Directory, Domain } from "./directory.js";
import { groupsOf, guardOf, isEasierToChange, newlyPinned, pinsOf, type DomainRecord, type Rule } from "./records.js";
import { fetchPinnables, Signers } from "./signers.js";
import { compareKeys, noPasskey } from "./wording.js";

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

/** The risks of who can change a record. An edit that leaves those people as they are is not warned of them again. */
function guardWarnings(record: DomainRecord, { record: current, owners }: Domain) {
  const guard = guardOf(record, owners.length);
  if (canonical(guard) === canonical(guardOf(current, owners.length))) return [];
  const needsAll = groupsOf(guard.rule).some(({ need, members }) => members && need === Object.keys(members).length);
  return [
    isEasierToChange(record) && "Those who can change this rule could replace it, and then approve without the others.",
    needsAll && "A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps.",
  ];
}

function ruleWarnings(record: DomainRecord, domain: Domain, signers: Signers): string[] {
  const { record: current, owners } = domain;
  const repinned = newlyPinned(record, current);
  return [
    noPasskey(signers.withoutPasskey(record.rule, owners), "approve"),
    noPasskey(signers.withoutPasskey(record.change, owners), "agree to a change"),
    repinned.length > 0 && compareKeys(repinned),
    ...guardWarnings(record, domain),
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
    warnings: [...policy.warnings, ...broken, ...ruleWarnings(record, domain, signers)],
    agrees,
    passkey: agrees && !!guard?.passkey,
    pin: groupsOf(guard).flatMap(({ members }) => members?.[me.id] ?? [])[0],
  };
}

export async function propose({ comparison, passkey, pin }: Proposal) {
  const [kind, body] = ["registry.set_domain", await agreement(comparison)];
  await (passkey ? actWithPasskey(kind, body, pin) : act(kind, body));
}
