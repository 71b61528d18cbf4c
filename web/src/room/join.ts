import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { card, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { Actions, field } from "./actions.js";
import { call, newKey } from "./api.js";
import { allSeats, keepSeat, pathOf, seatOf } from "./seats.js";
import type { Door, Joined } from "./types.js";

/** Longer than this, it is a personal invitation. That is a secret, so it never goes into a path. */
const maxCode = 16;

/** Takes a seat with a room's short code or with a personal invitation. */
@customElement("dd-room-join")
export class Join extends Component {
  @property() code = "";
  private actions = new Actions(this);
  private door = new Loader(this, async () => (this.code.length > maxCode ? null : call<Door>(`/v1/door/${encodeURIComponent(this.code)}`)));
  /** The same on every try, so that a lost response does not cost a second seat. */
  private key = newKey();

  private async join(door: Door | null, fields: FormData) {
    const name = field(fields, "name");
    const body = door ? { code: this.code, role: field(fields, "role") || door.roles[0]?.id, display_name: name } : { invitation: this.code, display_name: name };
    const joined = await call<Joined>(door ? "/v1/door/join" : "/v1/invitations/accept", { body, key: this.key });
    navigate(pathOf(keepSeat({ ...seatOf(joined), goal: door?.goal, name })), true);
  }

  override render() {
    return html`${pageHeader("Join a room", "You need no account. This browser keeps your seat.")}
      ${this.door.render((door) => this.renderForm(door))}
      <p><a href="#/rooms">Use another code, or start a room</a></p>`;
  }

  private renderForm(door: Door | null) {
    const held = allSeats().find((seat) => seat.room === door?.coalition_id);
    const busy = this.actions.busy("join");
    const form = html`<form class="stack" @submit=${this.actions.submit("join", (fields) => this.join(door, fields))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /><small>The others in the room see it.</small></label>
      ${door && door.roles.length > 1 ? html`<label>Your role<select name="role">${door.roles.map((role) => html`<option value=${role.id}>${plain(role.label)}</option>`)}</select></label>` : nothing}
      <p class="muted">The servers of this room keep your keys and your private answers. Other members cannot read them, but the servers' operators could. They are erased when the room ends.</p>
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${busy}>${busy ? "Joining…" : "Join the room"}</button>
    </form>`;
    return html`${held ? notice("accent", "You have a seat in this room", html`<a href="#${pathOf(held)}">Continue as ${text(held.name ?? held.participant)}</a>`) : nothing}
      ${card("You are invited", html`${door ? html`<p class="goal">${text(door.goal)}</p>` : nothing}
        ${door?.open === false ? notice("warn", "This room takes nobody else", "It is full or has ended. Ask the person who shared the link.") : form}`,
      door ? html`<span class="muted">${door.filled} of ${door.seats} seats taken</span>` : undefined)}`;
  }
}
