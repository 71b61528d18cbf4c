// The requests about a domain's record: a change that waits for agreement, and the notice of a reset.
import { html, nothing } from "lit";
import { hashOf } from "../../../sdk/typescript/src/canonical.js";
import type { RegistrySetDomainParams } from "../api/generated.js";
import type { Ask } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import "../ui/diff.js";
import { dateTime, names } from "../ui/format.js";
import { card, facts, notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { isObject } from "../ui/value.js";
import type { Choice, Form } from "./forms.js";

type DomainRecord = RegistrySetDomainParams["record"];

interface Change extends RegistrySetDomainParams {
  by: string;
  agreed: string[] | null;
  awaits?: string[];
  /** The record that applies now. It may have a wider pattern. */
  current?: DomainRecord;
  /** The owners now. */
  owners: string[] | null;
}

interface Reset {
  owners: string[];
  at_ms: number;
  by?: string[];
}

/** What a change is compared with. An agreement signs its hash, so that no node can hide a difference. */
const before = ({ record, current: now, owners }: Change): DomainRecord => ({ ...(now ?? { domain: record.domain }), owners: owners ?? [] });

/** One line for each value, with its whole path, so that a changed line says where it belongs. */
function lines(value: unknown, path = ""): string[] {
  const nested = isObject(value) || (Array.isArray(value) && value.some(isObject));
  const parts = nested ? Object.entries(value as object) : [];
  if (parts.length === 0) return [`${path}: ${JSON.stringify(value)}`];
  const label = (name: string) => (Array.isArray(value) ? Number(name) + 1 : /^\w+$/.test(name) ? name : JSON.stringify(name));
  return parts.flatMap(([name, part]) => lines(part, `${path}${path && " › "}${label(name)}`));
}

const withoutPolicy = (record: DomainRecord) => Object.entries(record).flatMap(([name, value]) => (name === "policy" ? [] : lines(value, name))).join("\n");

/** Shows the very record that changeForm signs. */
export function changeCard({ context }: Ask) {
  const change = context as unknown as Change;
  const { record, current: now, by, agreed, awaits } = change;
  return card(html`Change the record of ${text(record.domain)}`, [
    facts([["Proposed by", text(by)], ["Agreed", agreed?.length ? text(names(agreed)) : undefined], ["Still asked", awaits && text(names(awaits))]]),
    html`<dd-diff label=${now ? "The record" : "The first record"} .earlier=${withoutPolicy(before(change))} .later=${withoutPolicy(record)}></dd-diff>`,
    (now?.policy ?? record.policy) ? html`<dd-diff label="The policy" .earlier=${now?.policy ?? ""} .later=${record.policy ?? ""}></dd-diff>` : nothing,
    notice("neutral", "Compare each new key with its owner first", "A member's yes counts only from the origin that the record names. Each person finds theirs under Devices."),
    now?.rule ? notice("neutral", "Open rounds keep the old rule", "To refuse their approvals, have verifiers require the new version.") : nothing,
  ]);
}

export function changeForm({ kind, subject, context }: Ask): Form {
  const change = context as unknown as Change;
  const { record, previous } = change;
  return {
    choices: [
      { label: "Agree", style: "primary", action: async () => [kind, { record, previous, previous_sha256: await hashOf(before(change)) }] },
      { label: "Decline", style: "danger", action: () => ["registry.withdraw_domain", { change: subject }] },
    ],
  };
}

export function resetCard({ subject, context }: Ask) {
  const { owners, at_ms, by = [] } = context as unknown as Reset;
  return card(html`The rules of ${text(subject)} will be reset`, notice("warn", `On ${dateTime(at_ms)}, a new claim removes every record there`,
    html`${text(names(by))} asked for it. ${text(names(owners))} will own it, and can set new rules without the present members.
      Verifiers that require the present rule will refuse the new ones. If you did not expect this, ask one of the new owners to call it off.`));
}

export function resetForm({ kind, subject, context }: Ask): Form {
  const callOff: Choice = { label: "Call off the reset", style: "danger", action: () => [kind, { reset: subject }] };
  return { choices: (context as unknown as Reset).owners.includes(current()?.id ?? "") ? [callOff] : [] };
}
