import { html } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { words } from "../ui/format.js";
import { pageHeader } from "../ui/layout.js";
import "./index.js";
import { definitions } from "./model.js";
import { sampleOf } from "./samples.js";
import type { Door, SurfaceEvent } from "./types.js";
import { say, show } from "./values.js";

const families = Map.groupBy([...definitions.values()].map((definition) => ({ ...definition, ...sampleOf(definition) })), ({ family }) => family);
const doors: Door[] = ["wide", "compact", "mcp-app"];

/** Every component of the catalog with sample data. */
@customElement("dd-gallery")
export class Gallery extends Component {
  @property() family = "";
  @property() door: Door = "wide";
  @property() direction = "ltr";
  @state() private last?: SurfaceEvent;

  private select(name: "family" | "door" | "direction", values: string[]) {
    return html`<label>${words(name)}<select @change=${(event: Event) => Object.assign(this, { [name]: (event.target as HTMLSelectElement).value })}>
      ${values.map((value) => html`<option value=${value} ?selected=${value === this[name]}>${value || "all"}</option>`)}
    </select></label>`;
  }

  override render() {
    const names = [...families.keys()].sort();
    return html`${pageHeader("Catalog", `The ${definitions.size} components of Coalition surfaces, with sample data. Using one shows the event that it raises.`)}
      <div class="row">${this.select("family", ["", ...names])}${this.select("door", doors)}${this.select("direction", ["ltr", "rtl"])}</div>
      ${names.filter((family) => ["", family].includes(this.family)).map((family) => html`<h2>${words(family)}</h2>
        <div class="gallery" dir=${this.direction} @surface-event=${({ detail }: CustomEvent<SurfaceEvent>) => (this.last = detail)}>
          ${families.get(family)?.map(({ name, tree, data }) => html`<div class="stack tight" data-sample=${name}>
            <h3>${name}</h3><dd-surface .tree=${tree} .data=${data} .door=${this.door} .level=${4}></dd-surface>
            ${this.last?.component === name ? html`<div class="surface well" role="status"><code>${say(this.last.name)}</code>${show(this.last.context)}</div>` : ""}
          </div>`)}
        </div>`)}`;
  }
}

export const gallery = (query: URLSearchParams) =>
  html`<dd-gallery .family=${query.get("family") ?? ""} .door=${doors.find((door) => door === query.get("door")) ?? "wide"} .direction=${query.get("dir") === "rtl" ? "rtl" : "ltr"}></dd-gallery>`;
