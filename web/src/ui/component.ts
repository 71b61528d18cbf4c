import { LitElement } from "lit";

/** An element that renders into the light DOM, so that one stylesheet, labels and ARIA references work across components. */
export class Component extends LitElement {
  protected override createRenderRoot() {
    return this;
  }
}
