// What goes on behind the plan, folded away: the agents' work, what was held back, and the form for sensors.
import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import type { Message } from "../catalog/index.js";
import { count, number, words } from "../ui/format.js";
import { text } from "../ui/text.js";
import { fold, nameOf, since, stateBadge, type Context } from "./context.js";
import { addSensor } from "./minting.js";
import { memberAt } from "./outline.js";
import type { Room } from "./types.js";

const list = (title: string, rows: unknown[]) => (rows.length === 0 ? nothing : fold(title, html`<ul class="rows">${rows}</ul>`));

const agents = (room: Room) => list("What the agents said", [...room.talk.filter((line) => line.automatic), ...room.mine.feed]
  .sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
  .map((line) => html`<li><span class="grow">${text(line.text)}<small>For ${nameOf(room, line.seat)} · ${since(line.at)}</small></span></li>`));

const stops = (room: Room) => list("Held back", room.stops.map((stop) => html`<li><span class="grow">
  A ${stop.to === "search" ? "search" : stop.to === "image" ? "request for a picture" : "message"} from ${nameOf(room, stop.seat)}
  <small>${text(stop.explain)}</small><small>${since(stop.at)}</small></span></li>`));

/** The room's own tools, whose arguments and results mean nothing to a person. */
const routine: Record<string, string> = { psi: "Compared answers privately", plan: "Worked out a plan", steward: "Checked a step against the room's rules" };

const activity = (room: Room) => list("Activity", room.activity.toReversed().map((call) => {
  const notice = call.tool === "steward:quarantine" || call.tool === "steward:release";
  const known = notice ? undefined : Object.entries(routine).find(([prefix]) => call.tool.startsWith(`${prefix}:`))?.[1];
  return html`<li><span class="grow">${nameOf(room, call.seat)}: ${text(known ?? words(call.tool.replace(":", ", ")))}
    ${known ? nothing : html`<small>${text([call.args, call.result].filter(Boolean).join(": "))}</small>`}<small>${since(call.at)}</small></span>
    ${call.status === "failed" ? stateBadge(call.status) : nothing}</li>`;
}));

/** The host composes its overview from the protocol's events, which know people only by their ids. */
const withNames = (room: Room, messages: Message[]) => JSON.parse(JSON.stringify(messages), (key, value: unknown) =>
  (typeof value === "string" && ["value", "assignee", "detail", "label", "yourPart"].includes(key) ? value.replace(/[\w-]*\d\b/g, (id) => memberAt(room, id)?.label ?? id) : value)) as Message[];

/** A pack orders this composition for each role. Its consent components only lead to the page's requests. */
function overview({ room, door }: Context, surfaces: Message[][]) {
  const toRequest = ({ detail }: HTMLElementEventMap["surface-event"]) => detail.name === "consent.open" && document.querySelector<HTMLElement>(".turn button.primary")?.focus();
  return !room.pack || surfaces.length === 0 ? nothing : fold("The template's overview", surfaces.map((messages) => html`<dd-surface
    .messages=${guard([messages, room.seats], () => withNames(room, messages))} .door=${door} .events=${["consent.open"]} @surface-event=${toRequest}></dd-surface>`));
}

export function details(context: Context, surfaces: Message[][]) {
  const { room, state: { cost_meter: cost } } = context;
  const parts = [
    cost?.calls ? html`<p class="muted">${count(cost.calls, "call")} to an AI model, for ${number(cost.spent)} ${text(cost.currency)}</p>` : nothing,
    agents(room), stops(room), activity(room), overview(context, surfaces), addSensor(context),
  ];
  return parts.every((part) => part === nothing) ? nothing : fold("Behind the scenes", parts);
}
