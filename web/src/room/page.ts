import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { connection, home, onConnection } from "../api/nodes.js";
import { nameTab } from "../title.js";
import { Component } from "../ui/component.js";
import { card, errorNotice, loading, notice, pageHeader } from "../ui/layout.js";
import { Settle } from "../ui/settle.js";
import { prose } from "../ui/text.js";
import { Actions } from "./actions.js";
import { isAnswering, owesAnswer } from "./answer.js";
import { statusOf } from "./api.js";
import { meaningOf, otherAsks } from "./consent.js";
import { fold, nameOf, type Context, type Panel } from "./context.js";
import { details } from "./details.js";
import { devices } from "./devices.js";
import { ended, forgetButton, housekeeping } from "./ending.js";
import { Feed } from "./feed.js";
import { lessons } from "./lessons.js";
import { addResource } from "./minting.js";
import { namesake } from "./namesake.js";
import { me, organizes } from "./outline.js";
import { following } from "./people.js";
import { common, plan } from "./plans.js";
import { progress, waitsForMe } from "./progress.js";
import { ownJobs, rechecks } from "./results.js";
import "./return.js";
import { keepSeat, seatLink, type Seat } from "./seats.js";
import "./share.js";
import { takeaway } from "./takeaway.js";
import "./talk.js";

const narrow = matchMedia("(max-width: 50rem)");

/** One person's view of a room. All of it comes from their feed, so a reload or another node shows the same. */
@customElement("dd-room")
export class RoomPage extends Component {
  @property({ attribute: false }) seat!: Seat;
  @state() private panel: Panel = "";
  @state() private companyWanted = false;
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

  override updated(changed: PropertyValues) {
    const room = this.feed.state?.room;
    if (!room?.overview) return;
    const known = { goal: room.title, name: me(room)?.label };
    if (this.seat.goal !== known.goal || this.seat.name !== known.name) keepSeat(Object.assign(this.seat, known));
    nameTab(this, waitsForMe(room) ? `Your turn: ${room.title}` : room.title);
    // A panel may belong to a child, which is drawn after this.
    if (changed.has("panel")) void this.updateComplete.then(() => this.querySelector<HTMLElement>("[data-panel]")?.focus());
  }

  override render() {
    const { seat, actions, panel, feed: { state, error } } = this;
    // A slow step must not close a panel that the person has opened since.
    const show = (next: Panel) => {
      if (next || this.panel === panel) this.panel = next;
    };
    const header = pageHeader(prose(seat.goal ?? "Room"));
    if (statusOf(error) === 401 || (state && !state.room)) {
      return html`${header}${notice("warn", "This link no longer opens the room",
        "You have left or were removed, the organizer has made you a new link, or the room ended a while ago. Ask the organizer.")}${forgetButton(seat)}`;
    }
    if (state?.room) return this.renderRoom({ room: state.room, state, seat, actions, panel, show, armed: this.settle.armed, door: narrow.matches ? "compact" : "wide" });
    return html`${header}${error ? errorNotice(error) : nothing}${loading("Opening the room…")}`;
  }

  private renderRoom(context: Context) {
    const { room } = context;
    const share = organizes(room) ? html`<dd-room-share .context=${context}></dd-room-share>` : undefined;
    const inviting = room.begin.can && (room.open_ended || room.begin.open_seats > 0);
    const wayBack = html`<dd-room-return .context=${context} @saved=${this.redraw}></dd-room-return>`;
    // Nobody can make the organizer a new link, so theirs stays near the top until they save it or planning begins.
    const urgent = organizes(room) && !this.seat.linkSaved && room.begin.can;
    const untouched = organizes(room) && owesAnswer(room) && room.seats.every(({ you, state }) => you || state === "open");
    // The same elements are hidden and shown, so that a guest's arrival keeps what the organizer is typing.
    const folded = untouched && !this.companyWanted;
    const company = html`
      ${untouched ? html`<button aria-expanded=${!folded}
        @click=${() => (this.companyWanted = folded)}>People and chat</button>` : nothing}
      <dd-room-people ?hidden=${folded} .context=${context}></dd-room-people>
      <dd-room-talk ?hidden=${folded} .context=${context}></dd-room-talk>`;
    return html`${pageHeader(prose(room.title), html`You are ${nameOf(room, room.mine.seat)}`)}${progress(room)}${this.renderConnection()}
      <div class="room-columns">
        <div class="stack">
          ${share && inviting ? card("Invite the others", share) : nothing}${urgent ? wayBack : nothing}
          ${ended(context)}${namesake(context)}${plan(context)}${following(context)}
          ${isAnswering(context) ? html`<dd-room-answer .context=${context}></dd-room-answer>` : nothing}
          ${otherAsks(context)}${rechecks(context)}
          ${common(context)}${ownJobs(context)}${isAnswering(context) ? nothing : takeaway(context)}
        </div>
        <div class="stack">
          ${organizes(room) && !urgent ? wayBack : nothing}
          ${company}
          ${organizes(room) ? nothing : wayBack}
          ${lessons(context)}${devices(context)}${addResource(context)}
          ${share && !inviting ? fold("Invite somebody else", share) : nothing}${details(context, [...this.feed.surfaces.values()])}${housekeeping(context)}
        </div>
      </div>`;
  }

  private renderConnection() {
    const { online, origin } = connection();
    if (!online || this.feed.error) return notice("warn", "Reconnecting", "The room may be out of date. Nothing that you have sent is lost.");
    if (origin === home) return nothing;
    return html`<p class="muted moved">The page has moved to another server. If a reload fails, <a href=${seatLink(this.seat, origin)}>open the room at ${new URL(origin).host}</a>.</p>`;
  }
}
