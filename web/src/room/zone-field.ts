// The field that says in which time zone all the hours of its form are meant.
import { html } from "lit";
import { guard } from "lit/directives/guard.js";
import { knownZone, zoneName } from "./zones.js";

/** "Lisbon (Europe)". The city comes first, so that typing it finds it. */
function labelOf(zone: string): string {
  const [region, ...places] = zone.replaceAll("_", " ").split("/");
  return places.length === 0 || region === "Etc" ? zone : `${places.at(-1)} (${region})`;
}

const options = (chosen: string) => [...new Set([chosen, zoneName(), "UTC", ...Intl.supportedValuesOf("timeZone")])]
  .map((zone) => ({ zone, label: labelOf(zone) }))
  .sort((a, b) => a.label.localeCompare(b.label))
  .map(({ zone, label }) => html`<option value=${zone} ?selected=${zone === chosen}>${label}</option>`);

export const zoneField = (given?: string) => html`<label>In the time zone of
  <select name="zone">${guard([given], () => options(knownZone(given) ?? zoneName()))}</select>
  <small>Choose where it takes place. Guests elsewhere also see their own time.</small></label>`;

/** Undefined if the element's form has no such field. */
export const chosenZone = (element: Element) =>
  element.closest("form")?.querySelector<HTMLSelectElement>("[name=zone]")?.value;
