import { html, nothing } from "lit";
import { customElement } from "lit/decorators.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { card, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { prose, text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { field } from "./actions.js";
import { call } from "./api.js";
import { allSeats, pathOf, type Seat } from "./seats.js";
import "./start.js";
import type { StandingRoom } from "./types.js";

/** Opens the join page for a code, an invitation, or a whole link that ends in one. */
function join(event: SubmitEvent) {
  event.preventDefault();
  const typed = field(new FormData(event.target as HTMLFormElement), "code");
  navigate(`/join/${typed.includes("#") ? typed.replace(/^[^#]*#(\/join\/)?/, "") : encodeURIComponent(typed)}`);
}

const standingCard = (room: StandingRoom) => card("Open to everybody", html`<p><strong>${text(room.goal)}</strong></p>
  <p class="muted">${room.filled} of ${room.seats} joined · ${timeLeft(Date.parse(room.ends_at))}</p>
  ${room.open ? html`<a class="button" href="#/join/${encodeURIComponent(room.code)}">Join this room</a>` : html`<p>It takes nobody else. A new room opens when it ends.</p>`}`);

const ownRooms = (seats: Seat[]) => seats.length === 0 ? nothing : card("Your rooms", html`<ul class="rows">
  ${seats.map((seat) => html`<li><a class="grow" href="#${pathOf(seat)}">${prose(seat.goal ?? "A room")}</a>
    <span class="muted">${text(seat.name ?? "")}</span></li>`)}</ul>`);

/** Where a visitor starts a room, joins one, or returns to one. */
@customElement("dd-room-lobby")
export class Lobby extends Component {
  private standing = new Loader(this, async () => (await call<{ room: StandingRoom | null }>("/v1/standing")).room);
  private timer = 0;

  override connectedCallback() {
    super.connectedCallback();
    this.timer = setInterval(this.standing.reload, 15_000);
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    clearInterval(this.timer);
  }

  override render() {
    const about = "Share a link, and agree on who does what and when. Nobody needs an account.";
    // On a phone, the field for a code is below the whole form.
    const toCode = html`<button class="small"
      @click=${() => this.querySelector<HTMLElement>("[name=code]")?.focus()}>I have a code</button>`;
    return html`${pageHeader("Plan something together", about, toCode)}
      <div class="room-columns">
        <div class="stack">${ownRooms(allSeats())}<dd-room-start></dd-room-start></div>
        <div class="stack">
          ${this.standing.value ? standingCard(this.standing.value) : nothing}
          ${card("Join a room", html`<form class="stack" @submit=${join}>
            <label>Code or link<input name="code" required pattern=".*\\S.*" autocomplete="off" autocapitalize="characters" spellcheck="false" placeholder="K7QM-2XWP" /></label>
            <div class="actions"><button>Find the room</button></div></form>`)}
        </div>
      </div>`;
  }
}
