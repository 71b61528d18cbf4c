// The entry point of the catalog. It is small: the renderer loads when the first surface is shown.
//
//   html`<dd-surface .messages=${messages} @surface-event=${handle}></dd-surface>`
//   html`<dd-surface .tree=${components} .data=${data} door="compact"></dd-surface>`
import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { errorNotice, loading } from "../ui/layout.js";
import type { Surface } from "./surface.js";
import type { Answer, Definition, Door, Message, SurfaceEvent, TreeNode } from "./types.js";

export type * from "./types.js";

/** Loads the renderer. A page that must outlive the node that served it calls this at once. */
export const loadCatalog = () => import("./surface.js");

/** Adds new messages of one surface to the earlier ones, and drops those that they replace. */
export function appendMessages(earlier: Message[], added: Message[]): Message[] {
  const replaces = (next: Message, old: Message) =>
    next.createSurface ?? (old.updateDataModel ? next.updateDataModel && (next.updateDataModel.path ?? "/") === "/" : old.updateComponents?.components.every(({ id }) => next.updateComponents?.components.some((node) => node.id === id)));
  return added.reduce((all, next) => [...all.filter((old) => !replaces(next, old)), next], earlier);
}

/**
 * One surface. It raises `surface-event`, whose detail is a SurfaceEvent.
 * What a person has entered survives updates, but not another surface id or a different `tree`.
 */
@customElement("dd-surface")
export class SurfaceElement extends Component {
  /** The surface's A2UI messages, from its createSurface on. See appendMessages. */
  @property({ attribute: false }) messages?: Message[];
  /** Instead of messages: a tree and its data model. */
  @property({ attribute: false }) tree?: TreeNode[];
  @property({ attribute: false }) data?: unknown;
  @property() door: Door = "wide";
  /** The level of the surface's top headings. */
  @property({ type: Number }) level = 2;
  /** The components of the active pack. One that is not declared here shows its values and children, but has no events. */
  @property({ attribute: false }) extension?: Definition[];
  /** The catalog's events that the page handles. Optional buttons for the others are left out. By default all are shown. */
  @property({ attribute: false }) events?: string[];
  /** Fetches a path on the host, such as /v1/room/media/HASH. Without it, media show only their descriptions. */
  @property({ attribute: false }) media?: (path: string) => Promise<Blob>;
  /**
   * Takes the person's answer in a consent component. Set it only for a tree that the page itself built from a consent
   * request; it is ignored for messages. Without it, consent components only raise `consent.open` with their subject.
   */
  @property({ attribute: false }) onConsent?: (answer: Answer) => void;

  @state() private surface?: Surface;
  @state() private failure?: unknown;

  override connectedCallback() {
    super.connectedCallback();
    void this.load();
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.surface?.releaseMedia();
  }

  private async load() {
    try {
      const { Surface } = await loadCatalog();
      this.surface ??= new Surface(this);
      this.requestUpdate();
    } catch {
      this.failure = { message: "the components could not be loaded", fix: "reload the page" };
    }
  }

  /** Used by the renderer. */
  report(detail: SurfaceEvent) {
    this.dispatchEvent(new CustomEvent("surface-event", { detail, bubbles: true }));
  }

  override willUpdate(changed: PropertyValues) {
    if (this.surface && ["surface", "messages", "tree", "data"].some((name) => changed.has(name))) this.failure = this.surface.update();
  }

  override render() {
    return html`${this.failure ? errorNotice(this.failure) : nothing}${this.surface?.render() ?? (this.failure ? nothing : loading())}`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    "dd-surface": SurfaceElement;
  }
  interface HTMLElementEventMap {
    "surface-event": CustomEvent<SurfaceEvent>;
  }
}
