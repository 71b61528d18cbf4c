import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { notice } from "../ui/layout.js";
import { isObject } from "../ui/value.js";
import { compose } from "./compose.js";
import { designs } from "./designs.js";
import type { SurfaceElement } from "./index.js";
import { definitions, fromMessages, fromTree, maxDepth, resolve, SurfaceError, type Model } from "./model.js";
import { styles } from "./styles.js";
import { timeStyles } from "./time-styles.js";
import type { Definition, TreeNode } from "./types.js";
import { numberOf, say, stringOf } from "./values.js";
import { View } from "./view.js";

document.adoptedStyleSheets.push(...[styles, timeStyles].flatMap(({ styleSheet }) => styleSheet ?? []));

let surfaces = 0;

/** How many values a surface draws. Without a limit, 500 components that bind to one long list would freeze the page. */
const maxValues = 30_000;

/** The state of a <dd-surface>, and the walk over its tree. */
export class Surface {
  readonly uid = `surface${++surfaces}`;
  model: Model = fromTree([], {});
  /** What components remember beside the data model, such as a table's order. */
  readonly local = new Map<string, unknown>();
  /** What the person entered, by path, with the host's value that it replaced. */
  private edits = new Map<string, { value: unknown; replaced?: string }>();
  private identity = "";
  private urls = new Map<string, string>();
  private drawn = new Set<string>();
  private valuesLeft = 0;

  constructor(readonly element: SurfaceElement) {}

  /** Takes the element's messages or tree. If they are refused, the last surface stays and the error is returned. */
  update(): unknown {
    const { messages, tree = [], data } = this.element;
    try {
      const model = messages ? fromMessages(messages) : fromTree(tree, data);
      if (!messages && tree.length > 0 && !model.nodes.has("root")) throw new SurfaceError("root", 'no component has the id "root"');
      const identity = JSON.stringify(messages ? messages.findLast(({ createSurface }) => createSurface) : tree);
      if (identity !== this.identity) for (const entered of [this.edits, this.local]) entered.clear();
      this.identity = identity;
      for (const [path, { value, replaced }] of [...this.edits]) {
        this.edits.delete(path); // so that one which no longer fits the data fails only once
        if (JSON.stringify(model.data.get(path)) !== replaced) continue;
        model.data.set(path, value);
        this.edits.set(path, { value, replaced });
      }
      this.model = model;
      return undefined;
    } catch (error) {
      return error instanceof SurfaceError ? error : new SurfaceError("shape", "the surface is malformed");
    }
  }

  enter(path: string, value: unknown) {
    const replaced = this.edits.has(path) ? this.edits.get(path)?.replaced : JSON.stringify(this.model.data.get(path));
    this.model.data.set(path, value);
    this.edits.set(path, { value, replaced });
  }

  /** A local URL for media, once the page has fetched it. A tree can name only a path on the host. */
  mediaURL(path: string): string {
    const { media } = this.element;
    if (media && /^(\/[\w~-][\w.~-]*)+$/.test(path) && !this.urls.has(path)) {
      this.urls.set(path, "");
      media(path).then((blob) => {
        // An SVG or HTML blob would run with the page's origin if it were opened in a tab.
        if (!/^(image\/(png|jpeg|webp|gif)|(audio|video)\/[\w-]+)(;|$)/.test(blob.type) || !this.urls.has(path)) return;
        this.urls.set(path, URL.createObjectURL(blob));
        this.element.requestUpdate();
      }, () => this.urls.delete(path));
    }
    return this.urls.get(path) ?? "";
  }

  releaseMedia() {
    for (const url of this.urls.values()) URL.revokeObjectURL(url);
    this.urls.clear();
  }

  render() {
    this.drawn.clear();
    this.valuesLeft = maxValues;
    const content = this.draw("root", 1, this.element.level);
    return html`<div class="surface" data-door=${this.element.door}>${content}${this.valuesLeft < 0 ? notice("warn", "This is too large to show in full") : nothing}</div>`;
  }

  /** Counts so many values, and tells whether they are within the limit. */
  affords(values: number): boolean {
    this.valuesLeft -= values;
    return this.valuesLeft >= 0;
  }

  /** Counts a value with all that is in it, and tells whether it is within the limit. A long string counts as several. */
  private fits(value: unknown): boolean {
    if (!this.affords(1 + (typeof value === "string" ? value.length >> 6 : 0))) return false;
    return typeof value !== "object" || value === null || Object.values(value).every((item) => this.fits(item));
  }

  /** A pack's component whose definition the page lacks. The host has validated it, and its values tell their types. */
  private infer(node: TreeNode): Definition {
    const typeOf = (given: unknown) => {
      if (Array.isArray(given) && given.length > 0 && given.every((id) => this.model.nodes.has(stringOf(id)))) return "children";
      const value = resolve(given, this.model.data);
      return Array.isArray(value) ? "array" : isObject(value) && numberOf(value) === undefined ? "object" : "any";
    };
    const props = Object.keys(node).filter((name) => name !== "id" && name !== "component").map((name) => ({ name, type: typeOf(node[name]) }));
    return { name: node.component, family: "pack", devices: [], props };
  }

  /** Draws a component at most once, so that cycles and shared children cost nothing. A child that has not arrived is left out. */
  draw(id: string, depth: number, level: number): unknown {
    const node = this.model.nodes.get(id);
    if (!node || this.drawn.has(id)) return nothing;
    this.drawn.add(id);
    return this.drawNode(node, depth, level);
  }

  drawNode(node: TreeNode, depth: number, level: number): unknown {
    const definition = definitions.get(node.component) ?? this.element.extension?.find(({ name }) => name === node.component);
    try {
      if (depth > maxDepth || !this.fits(resolve(node, this.model.data))) return nothing;
      const view = new View(this, node, definition ?? this.infer(node), depth, level);
      return keyed(`${node.id} ${node.component}`, html`<div class="component" data-component=${node.component}>${(designs.get(node.component) ?? compose)(view)}</div>`);
    } catch {
      return notice("warn", html`${say(node.component)} cannot be shown`, "Its data is malformed.");
    }
  }
}
