import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import { Component } from "../ui/component.js";
import { words } from "../ui/format.js";
import { badge, facts, pageHeader } from "../ui/layout.js";
import { definitions } from "./model.js";
import "./preview.js";
import type { TreePreview } from "./preview.js";
import { sampleOf } from "./samples.js";
import "./specimen.js";
import type { Sample } from "./specimen.js";
import type { Definition, Door, Prop } from "./types.js";

type Entry = Definition & Sample;

const entries: Entry[] = [...definitions.values()].map((definition) => ({ ...definition, ...sampleOf(definition) }));
const families = [...new Set(entries.map(({ family }) => family))].sort();
const doors: Door[] = ["wide", "compact", "mcp-app"];

const summary = `${entries.filter(({ placeholder }) => !placeholder).length} of the ${entries.length} components of
  Coalition surfaces are implemented. The others are placeholders: they are valid in a tree and show their props, but
  may not do what their names say. Using a sample shows the event that it raises.`;

const typeOf = ({ type, values, required }: Prop) => `${values?.join(" | ") ?? type}${required ? ", required" : ""}`;

/** Every component of the catalog with sample data, the implemented ones first. */
@customElement("dd-gallery")
export class Gallery extends Component {
  @property() family = "";
  @property() door: Door = "wide";
  @property() direction = "ltr";
  /** The components whose props and JSON have been opened. Drawing them all would double the page. */
  @state() private opened = new Set<string>();

  private select(name: "family" | "door" | "direction", values: string[]) {
    return html`<label>${words(name)}<select @change=${(event: Event) => Object.assign(this, { [name]: (event.target as HTMLSelectElement).value })}>
      ${values.map((value) => html`<option value=${value} ?selected=${value === this[name]}>${value || "all"}</option>`)}
    </select></label>`;
  }

  private reference({ props, events = [], devices, tree, data }: Entry) {
    const json = JSON.stringify({ components: tree, data }, null, 2);
    const signatures = events.map(({ name, args }) => (args ? `${name}(${args.join(", ")})` : name));
    const edit = () => this.querySelector<TreePreview>("dd-tree-preview")?.edit(json);
    return html`<div class="stack tight">
      ${facts([
        ...(props ?? []).map((prop): [unknown, string] => [html`<code>${prop.name}</code>`, typeOf(prop)]),
        ["Events", signatures.join(", ")],
        ["Devices", devices.join(", ")],
      ])}
      <div><button type="button" class="small" @click=${edit}>Edit in the preview</button></div>
      <pre>${json}</pre>
    </div>`;
  }

  private entry(entry: Entry) {
    const { name, placeholder } = entry;
    return html`<div class="stack tight" data-sample=${name}>
      <div class="row"><h3>${name}</h3>${placeholder ? badge("Placeholder", "warn") : nothing}</div>
      <dd-specimen .sample=${entry} .door=${this.door}></dd-specimen>
      <details dir="ltr" @toggle=${() => (this.opened = new Set(this.opened).add(name))}>
        <summary>Props and JSON</summary>${this.opened.has(name) ? this.reference(entry) : nothing}
      </details>
    </div>`;
  }

  private section(title: string, all: Entry[]) {
    const shown = all.filter(({ family }) => ["", family].includes(this.family));
    if (shown.length === 0) return nothing;
    return html`<h2>${title}</h2>
      <div class="gallery" dir=${this.direction}>${repeat(shown, ({ name }) => name, (one) => this.entry(one))}</div>`;
  }

  override render() {
    const placeholders = Map.groupBy(entries.filter(({ placeholder }) => placeholder), ({ family }) => family);
    return html`${pageHeader("Catalog", summary)}
      <div class="row">
        ${this.select("family", ["", ...families])}
        ${this.select("door", doors)}
        ${this.select("direction", ["ltr", "rtl"])}
      </div>
      <dd-tree-preview .door=${this.door} .direction=${this.direction}></dd-tree-preview>
      ${this.section("Implemented", entries.filter(({ placeholder }) => !placeholder))}
      ${families.map((family) => this.section(`Placeholders: ${family}`, placeholders.get(family) ?? []))}`;
  }
}

export const gallery = (query: URLSearchParams) =>
  html`<dd-gallery .family=${query.get("family") ?? ""} .door=${doors.find((door) => door === query.get("door")) ?? "wide"} .direction=${query.get("dir") === "rtl" ? "rtl" : "ltr"}></dd-gallery>`;
