import { html, nothing } from "lit";
import { isObject } from "../ui/value.js";
import { pathOf, resolve } from "./model.js";
import type { Surface } from "./surface.js";
import type { Answer, Definition, TreeNode } from "./types.js";
import { listOf, numberOf, stringOf } from "./values.js";

/** The events that stand for an owner's signature. No tree raises them: they become `consent.open`. */
export const consentEvents = new Set(["decide", "approve", "commit", "charter.accept", "tension.choose", "plan.decide", "commit.approve", "sign.confirm", "elicitation.accept", "elicitation.decline"]);

export type Design = (view: View) => unknown;

/** One component while it is drawn: its props, its state and its events. */
export class View {
  constructor(private surface: Surface, private node: TreeNode, readonly definition: Definition, private depth: number, private level: number) {}

  get compact() {
    return this.surface.element.door === "compact";
  }

  /** Unique in the page. */
  get uid() {
    return `${this.surface.uid}-${encodeURIComponent(this.node.id)}`;
  }

  get(prop = ""): unknown {
    const given = Object.hasOwn(this.node, prop) ? resolve(this.node[prop], this.surface.model.data) : undefined;
    // A choice among literal values lasts until the tree gives another.
    const chosen = this.recall<{ value: unknown; over: string }>(`prop ${prop}`);
    return chosen && chosen.over === JSON.stringify(this.node[prop]) ? chosen.value : (given ?? undefined);
  }

  string = (prop?: string) => stringOf(this.get(prop));
  number = (prop?: string) => numberOf(this.get(prop));
  list = (prop?: string) => listOf(this.get(prop));
  flag = (prop?: string) => this.get(prop) === true;

  /** Stores what the person entered: in the data model if the prop is bound. */
  set(prop: string, value: unknown) {
    const path = pathOf(this.node[prop]);
    if (path !== undefined) this.surface.enter(path, value);
    this.remember(`prop ${prop}`, path === undefined ? { value, over: JSON.stringify(this.node[prop]) } : undefined);
  }

  recall<T>(key: string) {
    return this.surface.local.get(`${this.node.id} ${this.node.component} ${key}`) as T | undefined;
  }

  remember(key: string, value: unknown) {
    this.surface.local.set(`${this.node.id} ${this.node.component} ${key}`, value);
    this.surface.element.requestUpdate();
  }

  /** The children that a prop names. Those under a heading get the next level of headings. */
  children(prop: string, underHeading = false) {
    return listOf(this.node[prop]).map((id) => this.surface.draw(stringOf(id), this.depth + 1, this.level + Number(underHeading)));
  }

  /** An item of a list, drawn as a component whose props are the item's fields. */
  item(component: string, fields: Record<string, unknown>, at: number) {
    return this.surface.drawNode({ ...fields, id: `${this.node.id}/${at}`, component }, this.depth + 1, this.level);
  }

  /** What another component of the tree is called, or else its id. */
  labelOf(id: string) {
    const node = this.surface.model.nodes.get(id);
    return ["label", "title", "ariaLabel", "text"].map((prop) => stringOf(resolve(node?.[prop], this.surface.model.data))).find(Boolean) ?? id;
  }

  heading(content: unknown, style = "") {
    return content === nothing ? nothing : html`<div class="heading ${style}" role="heading" aria-level=${Math.min(this.level, 6)}>${content}</div>`;
  }

  /** Whether the surface has room for so many values beyond those of the props, such as the cells of a grid. */
  affords(values: number) {
    return this.surface.affords(values);
  }

  mediaURL(prop: string) {
    return this.surface.mediaURL(this.string(prop));
  }

  /** Whether the page handles an event. */
  handles(name: string, unlisted = true) {
    return this.surface.element.events?.includes(name) ?? unlisted;
  }

  /** Raises an event of the catalog. The value is its first argument, and props supply the others. */
  raise(name: string, value?: unknown) {
    const [first = "value", ...others] = this.definition.events?.find((event) => event.name === name)?.args ?? [];
    const entries = [[first, value ?? (first === "id" ? undefined : this.get(first))], ...others.map((arg) => [arg, this.get(arg)])];
    this.emit(name, Object.fromEntries(entries.filter(([, given]) => given !== undefined)) as Record<string, unknown>);
  }

  /** Raises the action in the prop `action`, which is {event: {name, context}} or {name, context}. */
  act(otherwise: string, context: Record<string, unknown> = {}) {
    const action = this.get("action");
    const event = isObject(action) && isObject(action.event) ? action.event : action;
    if (isObject(event) && stringOf(event.name)) this.emit(stringOf(event.name), { ...(isObject(event.context) ? event.context : {}), ...context });
    else this.emit(otherwise, context);
  }

  /** The props that say what the component stands for, such as task_id. */
  private ids() {
    return Object.fromEntries((this.definition.props ?? []).flatMap(({ name, type }) => (type === "id" && name.endsWith("_id") && this.string(name) ? [[name, this.string(name)]] : [])));
  }

  emit(name: string, context: Record<string, unknown>) {
    if (consentEvents.has(name.replace(/^coalition\./, ""))) [name, context] = ["consent.open", { subject: context.subject ?? this.get("subject") }];
    else context = { ...this.ids(), ...context };
    const { id, component } = this.node;
    this.surface.element.report({ name, context, id, component, data: structuredClone(this.surface.model.data.get("/")) });
  }

  /** Where answers go, if the page built this tree from a consent request. */
  get answer(): ((answer: Answer) => void) | undefined {
    return this.surface.element.messages ? undefined : this.surface.element.onConsent;
  }
}
