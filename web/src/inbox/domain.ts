// The requests about a domain's record: a change that waits for agreement, and the notice of a reset.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { canonical, hashOf } from "../../../sdk/typescript/src/canonical.js";
import type { RegistryDomainChangeResult } from "../api/generated.js";
import type { Ask } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import "../team/defects.js";
import { differences, type Difference } from "../team/differences.js";
import { newlyPinned, recordPath, type DomainRecord } from "../team/records.js";
import { compareKeys } from "../team/wording.js";
import "../ui/diff.js";
import { dateTime, names } from "../ui/format.js";
import { card, facts, notice, technical } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { isObject } from "../ui/value.js";
import "./policy-check.js";

/** A proposed record, and what it replaces. */
export interface Comparison {
  record: DomainRecord;
  previous?: number | undefined;
  /** The record that applies now. It may have a wider pattern. */
  current?: DomainRecord | undefined;
  /** The owners now. */
  owners: string[] | null;
}

export type Change = RegistryDomainChangeResult;

interface Reset {
  owners: string[];
  at_ms: number;
  by?: string[];
}

/** What a change is compared with. An agreement signs its hash, so that no node can hide a difference. */
const before = ({ record, current: now, owners }: Comparison): DomainRecord => ({ ...(now ?? { domain: record.domain }), owners: owners ?? [] });

/** One line for each value, with its whole path, so that a changed line says where it belongs. */
function lines(value: unknown, path = ""): string[] {
  const nested = isObject(value) || (Array.isArray(value) && value.some(isObject));
  const parts = nested ? Object.entries(value as object) : [];
  if (parts.length === 0) return [`${path}: ${JSON.stringify(value)}`];
  const label = (name: string) => (Array.isArray(value) ? Number(name) + 1 : /^\w+$/.test(name) ? name : JSON.stringify(name));
  return parts.flatMap(([name, part]) => lines(part, `${path}${path && " › "}${label(name)}`));
}

const withoutPolicy = (record: DomainRecord) => Object.entries(record).flatMap(([name, value]) => (name === "policy" ? [] : lines(value, name))).join("\n");

const differenceRow = ({ topic, before: was, after }: Difference) => html`<li>
  <span>${topic}</span> <strong>${named(after)}</strong> ${was && html`<span class="muted">Before: ${named(was)}</span>`}
</li>`;

/** What changes, in words, and then field by field. */
export function recordDiffs(comparison: Comparison) {
  const { record, current: now } = comparison;
  // An edited record has its fields in any order, which is no difference.
  const sorted = (one: DomainRecord) => withoutPolicy(JSON.parse(canonical(one)) as DomainRecord);
  const [earlier, later] = [sorted(before(comparison)), sorted(record)];
  const policy = html`<dd-diff label="The policy" ?fold=${!!now?.policy}
    .earlier=${now?.policy ?? ""} .later=${record.policy ?? ""}></dd-diff>`;
  const rows = differences(before(comparison), record).map(differenceRow);
  const label = now ? "The record" : "The first record";
  return html`${rows.length > 0 ? html`<ul class="differences" aria-label="What changes">${rows}</ul>` : nothing}
    ${now?.policy === record.policy ? nothing : policy}
    ${technical(html`<dd-diff label=${label} .earlier=${earlier} .later=${later}></dd-diff>`)}`;
}

/** Shows the very record that an agreement signs. */
export function difference(change: Change) {
  const { record, previous, current: now } = change;
  const me = current();
  const asked = me && me.kind !== "operator" && change.awaits?.includes(me.id);
  const repinned = newlyPinned(record, now);
  const openRounds = "To refuse their approvals, have verifiers require the new version.";
  return [
    recordDiffs(change),
    keyed(change.sha256, html`<dd-policy-check .record=${record} .current=${now}></dd-policy-check>`),
    asked ? keyed(change.sha256, html`<dd-record-preview .body=${{ record, previous }}></dd-record-preview>`) : nothing,
    repinned.length > 0 ? notice("neutral", "Check the new keys first", named(compareKeys(repinned))) : nothing,
    now?.rule ? notice("neutral", "Open rounds keep the old rule", openRounds) : nothing,
  ];
}

/** The body of registry.set_domain. */
export async function agreement(comparison: Comparison) {
  const { record, previous } = comparison;
  return { record, previous, previous_sha256: await hashOf(before(comparison)) };
}

export const commandLineNotice = (operator: string) =>
  notice("neutral", "An operator agrees on the command line",
    html`No browser has its key. It runs <code>deliberd inbox --as ${operator}</code>.`);

export function changeCard({ context }: Ask) {
  const change = context as unknown as Change;
  const { record, by, agreed, awaits } = change;
  const me = current();
  return card(html`Change the record of <a href=${recordPath(record.domain)}>${text(record.domain)}</a>`, [
    facts([
      ["Proposed by", named(by)],
      ["Agreed", agreed?.length ? named(names(agreed)) : "Nobody yet"],
      ["Still asked", awaits && named(names(awaits))],
    ]),
    difference(change),
    me?.kind === "operator" ? commandLineNotice(me.id) : nothing,
  ]);
}

export function resetCard({ subject, context }: Ask) {
  const { owners, at_ms, by = [] } = context as unknown as Reset;
  return card(html`The rules of ${text(subject)} will be reset`, notice("warn", `On ${dateTime(at_ms)}, a new claim removes every record there`,
    html`${text(names(by))} asked for it. ${text(names(owners))} will own it, and can set new rules without the present members.
      Verifiers that require the present rule will refuse the new ones. If you did not expect this, ask one of the new owners to call it off.`));
}
