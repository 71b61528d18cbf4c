// How a person says how strong their evidence is.
import { html } from "lit";

const levels = [["Weak", 0.25], ["Moderate", 0.5], ["Strong", 0.75], ["Conclusive", 1]] as const;

export const strengthField = html`<label class="inline">Your evidence is<select name="weight">
  ${levels.map(([name, value]) => html`<option value=${value} ?selected=${value === 0.5}>${name}</option>`)}
</select></label>`;

/** The nearest level, in lower case. */
export const strengthName = (value: number) => (levels.find(([, level]) => value < level + 0.125)?.[0] ?? "Conclusive").toLowerCase();

/** An item of evidence without uncertainty weighs exactly its value. */
export const evidenceOf = (weight: string | undefined, source?: string) => [{ type: "external", value: Number(weight), confidence: 0, source }];
