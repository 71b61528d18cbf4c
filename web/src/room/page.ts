import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { connection, home, onConnection } from "../api/nodes.js";
import { nameTab } from "../title.js";
import { Component } from "../ui/component.js";
import { words } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { errorNotice, loading, notice, pageHeader } from "../ui/layout.js";
import { Settle } from "../ui/settle.js";
import { text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { Actions } from "./actions.js";
import { statusOf } from "./api.js";
import { activity, agent, common, fold, members, stops } from "./aside.js";
import { brief } from "./brief.js";
import { asks, meaningOf } from "./consent.js";
import { admits, me, type Context } from "./context.js";
import { devices } from "./devices.js";
import { ended, forgetButton, housekeeping } from "./ending.js";
import { Feed } from "./feed.js";
import { minting } from "./minting.js";
import { plans } from "./plans.js";
import { keepSeat, seatLink, type Seat } from "./seats.js";
import "./share.js";
import "./talk.js";
import type { Phase, Room } from "./types.js";
import { begin, change, needs, results, tasks } from "./work.js";

const phases: Record<Phase, string> = { gather: "Gather", brief: "Questions", work: "Offers", decide: "Decide", commit: "Commit", make: "Results", live: "Do", ended: "Ended" };

const narrow = matchMedia("(max-width: 50rem)");

function progress(room: Room) {
  const now = Object.keys(phases).indexOf(room.phase);
  return html`<ol class="progress" aria-label="Progress">${Object.values(phases).map((label, i) =>
    html`<li class=${i <= now ? "reached" : ""} aria-current=${i === now ? "step" : nothing}><span>${label}</span></li>`)}</ol>`;
}

/** One person's view of a room. All of it comes from their feed, so a reload or another node shows the same. */
@customElement("dd-room")
export class RoomPage extends Component {
  @property({ attribute: false }) seat!: Seat;
  private feed = new Feed(this, () => this.seat.token);
  private actions = new Actions(this);
  private settle = new Settle(this);
  private unwatch?: () => void;
  private redraw = () => this.requestUpdate();

  override connectedCallback() {
    super.connectedCallback();
    this.unwatch = onConnection(this.redraw);
    narrow.addEventListener("change", this.redraw);
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.unwatch?.();
    narrow.removeEventListener("change", this.redraw);
  }

  override willUpdate() {
    this.settle.watch(meaningOf(this.feed.state?.room));
  }

  override updated() {
    const room = this.feed.state?.room;
    if (room && this.seat.goal === undefined) keepSeat(Object.assign(this.seat, { goal: room.goal, name: me(room)?.label }));
    if (room) nameTab(this, room.mine.asks.length > 0 ? `Waits for you: ${room.goal}` : room.goal);
  }

  override render() {
    const { state, error } = this.feed;
    if (state?.room) return this.renderRoom({ room: state.room, state, seat: this.seat, actions: this.actions, armed: this.settle.armed, door: narrow.matches ? "compact" : "wide" });
    if (!error) return html`${pageHeader(text(this.seat.goal ?? "Room"))}${loading(state ? "This seat has no view of the room. It may have left, or be meant for an agent." : "Opening the room…")}`;
    return html`${pageHeader("The room cannot be opened", "The page keeps trying. A seat expires 7 days after its room has ended.")}
      ${errorNotice(error)}${statusOf(error) === 401 ? forgetButton(this.seat) : nothing}`;
  }

  private renderRoom(context: Context) {
    const { room, seat } = context;
    const running = room.phase !== "ended";
    const share = admits(room) && me(room)?.owner ? html`<dd-room-share .token=${seat.token}></dd-room-share>` : nothing;
    const gathering = room.phase === "gather";
    return html`${pageHeader(text(room.goal), html`You are ${text(me(room)?.label ?? seat.participant)}${room.pack ? html` · ${text(room.pack)}` : nothing}${running ? html` · ${timeLeft(Date.parse(room.closes))}` : nothing}`)}
      ${progress(room)}${this.renderConnection()}
      <p class="for-you" role="status" ?hidden=${!running}>${icon("info")}<span>${text(room.mine.for_you)}
        ${[...this.feed.steps].map((name) => html`<span class="muted"> ${text(words(name))}…</span>`)}</span></p>
      <div class="room-columns">
        <div class="stack">
          ${ended(context)}${change(context)}${asks(context)}${brief(context)}${gathering ? share : nothing}${begin(context)}${room.phase === "decide" ? plans(context) : nothing}
          ${tasks(context)}${results(context)}${needs(context)}<dd-room-talk .context=${context}></dd-room-talk>${room.phase === "decide" ? nothing : plans(context)}${this.renderSurfaces(context)}
        </div>
        <div class="stack">
          ${members(context)}${common(context)}${agent(context)}${stops(context)}${activity(context)}${devices(context)}${minting(context)}
          ${gathering || share === nothing ? nothing : fold("Invite somebody", share)}${housekeeping(context)}
        </div>
      </div>`;
  }

  /** The host's own composition, which follows the pack's views. Its consent components only lead to the page's requests. */
  private renderSurfaces({ door }: Context) {
    const toRequest = () => this.querySelector<HTMLElement>(".turn button, .plan button")?.focus();
    if (this.feed.surfaces.size === 0) return nothing;
    return fold("Overview from the host", [...this.feed.surfaces.values()].map((messages) =>
      html`<dd-surface .messages=${messages} .door=${door} .events=${["consent.open"]} @surface-event=${({ detail }: HTMLElementEventMap["surface-event"]) => detail.name === "consent.open" && toRequest()}></dd-surface>`));
  }

  private renderConnection() {
    const { online, origin } = connection();
    if (!online || this.feed.error) return notice("warn", "Reconnecting", "The room may be out of date. Nothing that you have sent is lost.");
    if (origin === home) return nothing;
    return html`<p class="muted moved">The page has moved to another node. If a reload fails, <a href=${seatLink(this.seat, origin)}>open your seat at ${new URL(origin).host}</a>.</p>`;
  }
}
