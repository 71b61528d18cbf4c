// The gallery's editor, which draws a pasted tree.
import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { errorNotice, notice } from "../ui/layout.js";
import { isObject } from "../ui/value.js";
import { definitions, fromTree, SurfaceError } from "./model.js";
import "./specimen.js";
import type { Sample } from "./specimen.js";
import type { Door, TreeNode } from "./types.js";
import { say, stringOf } from "./values.js";

/** Reads what `deliberd pack check-tree` reads: a tree, alone or with its data model. */
function parse(text: string): Sample {
  const given: unknown = JSON.parse(text.trim());
  const { components, data = {} } = isObject(given) ? given : { components: given };
  const tree = components as TreeNode[];
  if (!fromTree(tree, data).nodes.has("root")) throw new SurfaceError("root", 'no component has the id "root"');
  return { tree, data };
}

/** Why a component may not be drawn as its author expects. */
function remarksOn(node: TreeNode): string[] {
  const { component } = node;
  const definition = definitions.get(component);
  if (!definition) return [`${component} is not in the catalog, so a pack must declare it.`];
  const known = ["id", "component", ...(definition.props ?? []).map(({ name }) => name)];
  const drawn = component === "List" ? stringOf(node.template) : component;
  return [
    ...(definitions.get(drawn)?.placeholder ? [`${drawn} is a placeholder.`] : []),
    ...Object.keys(node).filter((key) => !known.includes(key)).map((key) => `${component} has no prop “${key}”.`),
  ];
}

@customElement("dd-tree-preview")
export class TreePreview extends Component {
  @property() door: Door = "wide";
  @property() direction = "ltr";
  @state() private text = "";
  @state() private sample?: Sample;
  @state() private failure?: object;

  /** Replaces the text, and moves the focus to it. */
  edit(text: string) {
    this.text = text;
    this.querySelector("textarea")?.focus();
  }

  override willUpdate(changed: PropertyValues) {
    if (!changed.has("text")) return;
    try {
      this.sample = this.text.trim() === "" ? undefined : parse(this.text);
      this.failure = undefined;
    } catch (error) {
      const code = error instanceof SurfaceError ? error.code : "shape";
      this.failure = { code, message: (error as Error).message, fix: "correct the JSON to update the preview" };
    }
  }

  override render() {
    const remarks = [...new Set(this.sample?.tree.flatMap(remarksOn))].map((remark) => html`<div>${say(remark)}</div>`);
    return html`<div class="stack">
      <label>Preview a tree
        <textarea rows=${this.text ? 12 : 2} spellcheck="false" autocapitalize="off" .value=${this.text}
          placeholder='[{"id": "root", "component": "Text", "text": "Hello"}]'
          @input=${(event: Event) => (this.text = (event.target as HTMLTextAreaElement).value)}></textarea>
        <small>Paste JSON, which stays in this browser. The preview also draws trees that a host refuses, so check
          yours with <code>deliberd pack check-tree FILE</code>.</small>
      </label>
      ${this.failure ? errorNotice(this.failure) : nothing}
      ${remarks.length > 0 ? notice("warn", "Check these components", remarks) : nothing}
      ${this.sample
        ? html`<dd-specimen dir=${this.direction} .sample=${this.sample} .door=${this.door} .level=${2}></dd-specimen>`
        : nothing}
    </div>`;
  }
}
