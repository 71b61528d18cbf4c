// The facts that a constitution asks of an answer, as a form's fields.
import { html } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { words } from "../ui/format.js";
import { text } from "../ui/text.js";
import { isObject } from "../ui/value.js";

/** constitution.Fact in Go. */
export interface Fact {
  name: string;
  type: "bool" | "number" | "string" | "ordered";
  values?: string[];
}

/** Nothing is preselected, because the person signs each value as their own statement. */
function control({ name, type, values }: Fact) {
  const options = type === "bool" ? ["Yes", "No"] : values;
  if (!options) return html`<input name="fact ${name}" type=${type === "number" ? "number" : "text"} step="any" />`;
  return html`<select name="fact ${name}"><option value="">Not stated</option>
    ${options.map((option) => html`<option .value=${option}>${text(option)}</option>`)}</select>`;
}

export const factFields = (facts: Fact[]) =>
  html`<fieldset class="stack tight"><legend>What the constitution asks about your answer</legend>
    ${repeat(facts, (fact) => JSON.stringify(fact), (fact) =>
      html`<label>${text(words(fact.name.replaceAll(".", " ")))}${control(fact)}</label>`)}
  </fieldset>`;

function withValue(within: unknown, [name, ...deeper]: string[], value: unknown): unknown {
  if (name === undefined) return value;
  const others = isObject(within) ? within : {};
  return { ...others, [name]: withValue(others[name], deeper, value) };
}

/** Reads `factFields`. A dotted name becomes a nested object. */
export function factsOf(facts: Fact[], read: (name: string) => string | undefined): unknown {
  let stated: unknown;
  for (const { name, type } of facts) {
    const typed = read(`fact ${name}`);
    if (typed === undefined) continue;
    const value = type === "bool" ? typed === "Yes" : type === "number" ? Number(typed) : typed;
    stated = withValue(stated, name.split("."), value);
  }
  return stated;
}
