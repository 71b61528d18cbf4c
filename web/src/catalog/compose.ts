import { html, nothing } from "lit";
import { icon, isIcon } from "../ui/icons.js";
import { isObject } from "../ui/value.js";
import { consentButtons } from "./consent.js";
import { figures } from "./figures.js";
import { frame, pixels } from "./frame.js";
import { controls } from "./inputs.js";
import { layouts, offeredIn, titles } from "./layouts.js";
import { avatar, badges, eventButton, parts, type Part } from "./parts.js";
import { sentences } from "./phrases.js";
import type { Definition } from "./types.js";
import { isEmpty, nameOf, pairs, say, show, stringOf, toneOf } from "./values.js";
import { consentEvents, type Design, type View } from "./view.js";

/** The tree's own action, or else the component's event. */
const action: Part = (view, _, [event = ""]) => {
  const given = view.get("action");
  return isObject(given) ? html`<button type="button" class="primary small" @click=${() => view.act(event)}>${say(stringOf(given.label) || "Continue")}</button>` : nothing;
};

/** A button whose label is a prop. */
const button: Part = (view, [prop], [event = ""]) => html`<button type="button" class="primary small" @click=${() => view.raise(event, view.get("subject") ?? view.get(prop))}>${say(view.string(prop) || "Open")}</button>`;

const primitives: Record<string, Part | undefined> = { ...parts, ...figures, ...controls, ...sentences, action, button };

export interface Step {
  part: string;
  props: string[];
  events: string[];
}

/** The layout of a pack's component follows from the types of its props. */
function layoutByType({ props }: Definition) {
  const byType: Record<string, string> = { enum: "badge", scope: "badge", child: "slot", children: "slot", array: "list", object: "object" };
  const byName = new Map([["title", "title"], ["body", "text"], ["text", "text"], ["description", "note"], ["status", "badge"]]);
  return ["card", ...(props ?? []).flatMap(({ name, type }) => {
    const part = byType[type] ?? byName.get(name);
    return part ? `${part}:${name}` : [];
  })].join(" ");
}

/** Reads a layout. The head of layouts.ts describes the format. */
export function layoutOf(definition: Definition): { kind: string; steps: Step[] } {
  const [kind = "card", ...words] = (layouts.get(definition.name) ?? layoutByType(definition)).split(" ");
  const steps = words.map((word) => {
    const [, part = "", props = "", events] = /^(\w+):?([^>]*)(?:>(.+))?$/.exec(word) ?? [];
    return { part, props: props.split(","), events: events?.split("+") ?? [] };
  });
  return { kind, steps };
}

/** Whether an event makes sense in the component's present state. */
function isOffered(view: View, event: string) {
  const state = view.string("state") || view.string("status") || view.string("feed");
  if (event === "dismiss" || event === "error.retry") return view.get(event === "dismiss" ? "dismissible" : "retry") !== false;
  return state === "" || (offeredIn.get(event)?.split(" ").includes(state) ?? true);
}

/** What comes after the labelled values: deadlines and text to send, then buttons. */
const rank = ({ part, props }: Step) => (part === "deadline" || (part === "write" && props[0] !== "query") ? 1 : ["action", "button", "buttons", "opens"].includes(part) ? 2 : 0);

/** The primitives of a layout. Props that they do not take become labelled values, and events buttons. */
function body(view: View, steps: Step[], inline: boolean) {
  const draw = (wanted: number) => steps.filter((step) => rank(step) === wanted).map(({ part, props, events }) => primitives[part]?.(view, props, events) ?? nothing);
  const values = (view.definition.props ?? []).filter(({ name }) => !steps.some(({ props }) => props.includes(name)) && !isEmpty(view.get(name))).map(({ name }) => [name, view.get(name)] as const);
  const events = (view.definition.events ?? []).map(({ name }) => name).filter((name) => !steps.some((step) => step.events.includes(name)) && isOffered(view, name));
  const buttons = [
    ...draw(2), ...(events.some((name) => consentEvents.has(name)) ? consentButtons(view) : []), ...events.filter((name) => !consentEvents.has(name)).map((name) => eventButton(view, name)),
  ].filter((drawn) => drawn !== nothing);
  return html`${draw(0)}${inline ? values.map(([name, value]) => html`<span><span class="muted">${nameOf(name)}</span> ${show(value)}</span>`) : pairs(Object.fromEntries(values))}
    ${draw(1)}${buttons.length > 0 ? html`<div class="actions">${buttons}</div>` : nothing}`;
}

/** An icon by its name, or one character such as an emoji. */
const glyph = (name: string) => (name === "" ? nothing : html`<span class="toned neutral" aria-hidden="true">${[...name].length <= 2 ? say(name) : icon(isIcon(name) ? name : "inbox")}</span>`);

/** Draws a component from its layout. */
export const compose: Design = (view) => {
  const { name } = view.definition;
  const { kind, steps } = layoutOf(view.definition);
  if (kind === "dialog" && view.get("open") === false) return nothing;
  const [shape = "", tone] = kind.split(".");
  const propsOf = (part: string) => steps.filter((step) => step.part === part).flatMap(({ props }) => props);
  const given = view.string(propsOf("title")[0] ?? propsOf("person")[0]);
  const title = given || (shape === "plain" ? "" : (titles.get(name) ?? nameOf(name.replace(/Card$/, ""))));
  const [aside, content] = [badges(view, propsOf("badge"), []), body(view, steps, shape === "inline")];
  if (shape === "inline") return html`<div class="row inline" role="group" aria-label=${nameOf(name)}>${given ? html`<strong>${say(given)}</strong>` : nothing}${aside}${content}</div>`;
  if (shape === "notice") {
    const style = tone ?? toneOf(view.string("tone") || "info");
    return frame(view, { title, lead: icon(style === "good" ? "check" : style === "accent" ? "info" : "alert"), aside, style }, content, "callout");
  }
  const lead = propsOf("person").length > 0 && given ? avatar(given) : glyph(view.string(propsOf("glyph")[0]));
  const framed = frame(view, { title, lead, aside, style: tone }, content, shape === "dialog" ? "card raised" : shape);
  return name === "Drawer" ? html`<div class="drawer" data-side=${view.string("side")} .style=${pixels("max-width", view.number("width"), 200, 1200)}>${framed}</div>` : framed;
};
