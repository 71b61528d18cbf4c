// How a person gives evidence and reads that of others. Under merit only what is checked counts, so nobody rates their own.
import { html, nothing } from "lit";
import { badge } from "../ui/layout.js";
import { text } from "../ui/text.js";
import type { Argument, Round } from "./wire.js";

type Item = NonNullable<Argument["evidence"]>[number];

const levels = [["Weak", 0.25], ["Moderate", 0.5], ["Strong", 0.75], ["Conclusive", 1]] as const;
const opinionSource = "urn:deliberd:model-opinion";

const strengthField = html`<label class="inline">Your evidence is<select name="weight">
  ${levels.map(([name, value]) => html`<option value=${value} ?selected=${value === 0.5}>${name}</option>`)}
</select></label>`;

/** The nearest level, in lower case. */
const strengthName = (value: number) => (levels.find(([, level]) => value < level + 0.125)?.[0] ?? "Conclusive").toLowerCase();

export const isMerit = (round: Round | undefined) => round?.method === "merit";

/** Whether a participant's evidence can have an effect. */
export const takesEvidence = (round: Round | undefined) => !isMerit(round) || round?.documents !== undefined;

export function evidenceFields(round: Round | undefined, required = false) {
  if (!isMerit(round)) return strengthField;
  if (!round?.documents) return nothing;
  return html`<label>Quotation${required ? "" : " (optional)"}<textarea name="quote" rows="2" ?required=${required}></textarea>
      <small>Copy it exactly. If ${text(round.checker ?? "")} finds none of your quotations, your answer may not count.</small></label>
    <label class="inline">From<select name="document">
      ${round.documents.map(({ name }) => html`<option .value=${name}>${text(name)}</option>`)}
    </select></label>`;
}

/** Reads `evidenceFields`. A rated item without uncertainty weighs exactly its value. */
export function evidenceOf(read: (name: string) => string | undefined, source?: string) {
  const [weight, quote] = [read("weight"), read("quote")];
  if (weight) return [{ type: "external", value: Number(weight), confidence: 0, source }];
  return quote?.trim() ? [{ type: "external", quote, document: read("document") }] : undefined;
}

function describe(round: Round, { quote, document, source }: Item): string {
  if (quote) return `Quotation from ${document ?? round.documents?.[0]?.name ?? ""}: “${quote}”`;
  if (source === opinionSource) return "A model's opinion";
  return source ? `Its author's claim, from ${source}` : "Its author's claim";
}

function status({ checker = "" }: Round, found: boolean | undefined) {
  if (found === undefined) return badge("Unchecked", "neutral");
  return found ? badge(`Checked by ${checker}`, "good") : badge(`False, says ${checker}`, "bad");
}

/** It reads the findings, and not the node's explanation, because the page compares those with the proof. */
export function shownEvidence(round: Round, { evidence = [], findings }: Argument) {
  if (evidence.length === 0) return html`<p class="muted">No evidence</p>`;
  if (isMerit(round)) {
    return evidence.map((item, i) => html`<p class="muted">
      ${status(round, findings?.find((f) => f.item === i)?.found)} ${text(describe(round, item))}</p>`);
  }
  const rated = evidence.map((e) => [e.value === undefined ? "not rated" : strengthName(e.value), e.source].filter(Boolean).join(", from "));
  return html`<p class="muted">Evidence, as its author rates it: ${text(rated.join("; "))}</p>`;
}
