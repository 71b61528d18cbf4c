// How a person gives evidence and reads that of others. Under merit only what is checked counts, so nobody rates their own.
import { html, nothing } from "lit";
import { icon } from "../ui/icons.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import type { Argument, Round } from "./wire.js";

type Item = NonNullable<Argument["evidence"]>[number];

const levels = [["Weak", 0.25], ["Moderate", 0.5], ["Strong", 0.75], ["Conclusive", 1]] as const;
const opinionSource = "urn:deliberd:model-opinion";

/** Ratings are averaged, so the field starts at a level that does not lower the earlier ones. */
function strengthField(earlier: Item[]) {
  const best = Math.max(0.5, ...earlier.map((item) => item.value ?? 0));
  const start = levels.find(([, value]) => value >= best)?.[1];
  return html`<label class="inline">Your evidence is<select name="weight">
      ${levels.map(([name, value]) => html`<option value=${value} ?selected=${value === start}>${name}</option>`)}
    </select></label>
    ${earlier.length > 0 ? html`<p class="muted">Evidence is averaged, so a weaker item lowers the rest.</p>` : nothing}`;
}

/** The nearest level, in lower case. */
const strengthName = (value: number) => (levels.find(([, level]) => value < level + 0.125)?.[0] ?? "Conclusive").toLowerCase();

export const isMerit = (round: Round) => round.method === "merit";

/** Whether a participant's evidence can have an effect. */
export const takesEvidence = (round: Round) =>
  isMerit(round) ? round.documents !== undefined : round.method !== "track-record";

/** `to` is the argument that gets the evidence, unless it is a new one. */
export function evidenceFields(round: Round, to?: Argument) {
  if (!takesEvidence(round)) return nothing;
  if (!isMerit(round)) return strengthField(to?.evidence ?? []);
  const required = to !== undefined;
  return html`<label>Quotation${required ? "" : " (optional)"}<textarea name="quote" rows="2" ?required=${required}
      autocapitalize="off" autocorrect="off" spellcheck="false"></textarea>
      <small>Copy it exactly. It adds strength once ${text(round.checker ?? "")} has found it.
        If none of your quotations is found, your answer may not count.</small></label>
    <label class="inline">From<select name="document">
      ${round.documents?.map(({ name }) => html`<option .value=${name}>${text(name)}</option>`)}
    </select></label>`;
}

/** Reads `evidenceFields`. A rated item without uncertainty weighs exactly its value. */
export function evidenceOf(read: (name: string) => string | undefined, source?: string) {
  const [weight, quote] = [read("weight"), read("quote")];
  if (weight) return [{ type: "external", value: Number(weight), confidence: 0, source }];
  return quote?.trim() ? [{ type: "external", quote, document: read("document") }] : undefined;
}

function item(found: boolean | undefined, label: string, words: string) {
  const [style, tone] = found === undefined ? ["claim", "neutral"] as const : ["checked", found ? "good" : "bad"] as const;
  const mark = found === undefined ? nothing : icon(found ? "shield" : "cross");
  return html`<p class="evidence ${style} ${tone}"><strong class="toned">${mark}${named(label)}</strong> ${text(words)}</p>`;
}

function quotation({ checker = "", documents }: Round, { quote = "", document }: Item, found: boolean | undefined) {
  const label = found === undefined ? "Unchecked" : found ? `Checked by ${checker}` : `False, says ${checker}`;
  return item(found, label, `Quotation from ${document ?? documents?.[0]?.name ?? ""}: “${quote}”`);
}

function claim(round: Round, { value, source }: Item) {
  if (source === opinionSource) return item(undefined, "Unchecked", "A model's opinion");
  const rating = value === undefined || isMerit(round) ? "Its author's claim" : `Its author calls it ${strengthName(value)}`;
  return item(undefined, "Unchecked", source ? `${rating}, from ${source}` : rating);
}

/** It reads the findings, and not the node's explanation, because the page compares those with the proof. */
export function shownEvidence(round: Round, { kind, answer_hash, evidence = [], findings }: Argument) {
  const measured = round.measurements?.filter((m) => kind === "position" && m.answer_hash === answer_hash) ?? [];
  return [
    ...measured.map((m) => item(true, `Measured by ${m.evaluator}`, m.text ?? "")),
    ...evidence.map((e, i) => (e.quote ? quotation(round, e, findings?.find((f) => f.item === i)?.found) : claim(round, e))),
  ];
}
