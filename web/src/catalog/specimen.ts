import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import "./index.js";
import type { Door, SurfaceEvent, TreeNode } from "./types.js";
import { say } from "./values.js";

export interface Sample {
  tree: TreeNode[];
  data: unknown;
}

/** A surface in the gallery, with the last event that it has raised. */
@customElement("dd-specimen")
export class Specimen extends Component {
  @property({ attribute: false }) sample?: Sample;
  @property() door: Door = "wide";
  @property({ type: Number }) level = 4;
  @state() private last?: SurfaceEvent;

  override willUpdate(changed: PropertyValues) {
    if (changed.has("sample")) this.last = undefined;
  }

  override render() {
    const { sample, last } = this;
    return html`<div class="stack tight">
      <dd-surface .tree=${sample?.tree} .data=${sample?.data} .door=${this.door} .level=${this.level}
        @surface-event=${({ detail }: CustomEvent<SurfaceEvent>) => (this.last = detail)}></dd-surface>
      ${last ? html`<pre role="status" dir="ltr">${say(`${last.name} ${JSON.stringify(last.context)}`)}</pre>` : nothing}
    </div>`;
  }
}
