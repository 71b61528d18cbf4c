import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { card, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, prose, text } from "../ui/text.js";
import { Actions, field } from "./actions.js";
import { call, newKey, statusOf } from "./api.js";
import { fold } from "./context.js";
import type { Overview } from "./overview-types.js";
import { placesLeft } from "./overview-words.js";
import { guestNote, jobList, timeAndPlace } from "./overview.js";
import "./passphrase.js";
import { allSeats, keepSeat, pathOf, seatOf, type Seat } from "./seats.js";
import { timeInWords } from "./times.js";
import type { Door, Joined } from "./types.js";

/** Longer than this, it is a personal invitation. That is a secret, so it never goes into a path. */
const maxCode = 16;

const bare = (code = "") => code.replace(/[\s-]/g, "").toUpperCase();

export const wayBack = "Joined before? Open your own link, or use the browser in which you joined. If you have neither, the organizer can make you a new link.";

export const continueAs = (seats: Seat[]) => seats.map((seat) => card(prose(seat.goal ?? "Your room"),
  html`<a class="button primary" href="#${pathOf(seat)}"><span>Continue${seat.name ? html` as ${text(seat.name)}` : nothing}</span></a>`));

function invitation(door: Door) {
  const { slots, when, place, job_list = [] } = door;
  const options = when || slots.length < 2 ? [] : slots.map((slot) => html`<li>${timeInWords(slot)}</li>`);
  return html`${timeAndPlace({ when, place, times: slots, jobs: job_list })}
    ${options.length > 0 ? html`<ul class="bullets" aria-label="Times to choose from">${options}</ul>` : nothing}
    ${jobList(job_list)}${guestNote(door.guest_note)}`;
}

function headCount({ coming, filled, seats, open_ended, limit, free }: Door) {
  if (limit) return html`<span class="muted">${free ? placesLeft({ limit, free }) : "Waiting list only"}</span>`;
  const joined = open_ended || filled >= seats ? `${filled} joined` : `${filled} of ${seats} joined`;
  return html`<span class="muted">${coming > 0 ? `${coming} coming` : joined}</span>`;
}

/** Takes a seat with a room's short code or with a personal invitation. */
@customElement("dd-room-join")
export class Join extends Component {
  @property() code = "";
  private actions = new Actions(this);
  private door = new Loader(this, async () => (this.code.length > maxCode ? null : call<Door>(`/v1/door/${encodeURIComponent(this.code)}`)));
  /** The same on every try, so that a lost response does not cost a second seat. */
  private key = newKey();

  /** The cluster forgets a code when its room ends, so only a seat can still learn how it ended. */
  private ownView = new Loader(this, async () => {
    const token = allSeats().find((seat) => this.joinedHere(seat))?.token;
    return token ? call<Overview>("/v1/room/overview", { token }) : null;
  });

  private joinedHere(seat: Seat) {
    return bare(seat.code) === bare(this.code);
  }

  private async join(door: Door | null, fields: FormData) {
    const name = field(fields, "name");
    const body = door ? { code: this.code, role: field(fields, "role") || door.roles[0]?.id, display_name: name } : { invitation: this.code, display_name: name };
    const joined = await call<Joined>(door ? "/v1/door/join" : "/v1/invitations/accept", { body, key: this.key });
    navigate(pathOf(keepSeat({ ...seatOf(joined), goal: door?.title, name, typedName: name, code: this.code })), true);
  }

  override render() {
    const { value, error } = this.door;
    const held = allSeats().filter((seat) => seat.room === value?.coalition_id || this.joinedHere(seat));
    const closed = statusOf(error) === 404 || statusOf(this.actions.failure("join")) === 404 || value?.open === false;
    const form = this.door.render((door) => this.renderForm(door));
    const organizer = value ? html`<dd-room-organizer .code=${this.code}></dd-room-organizer>` : nothing;
    const elsewhere = html`${organizer}<p><a href="#/rooms">Use another code, or start a room</a></p>`;
    const event = value ? card("The event", invitation(value), headCount(value)) : nothing;
    if (held.length > 0) {
      const another = closed || value === undefined ? nothing : fold("Join as somebody else", form);
      const own = this.ownView.value;
      const ending = own?.state === "ended" ? notice("warn", own.headline, "You can still read the room.") : nothing;
      return html`${pageHeader("Welcome back")}${ending}${continueAs(held)}${event}${another}${elsewhere}`;
    }
    // A closed door does not say whose it is, so any of this browser's rooms may be the one.
    if (closed) {
      const why = value ? "The event is over, or the room takes no more people."
        : "The event was cancelled or is over, or the code is wrong or was replaced. Ask the organizer before you go.";
      return html`${pageHeader(value ? prose(value.title) : "Join a room")}${event}
        ${notice("warn", "Nobody new can join with this link", html`<p>${why}</p><p>${wayBack}</p>`)}
        ${continueAs(allSeats())}${elsewhere}`;
    }
    return html`${pageHeader(value ? prose(value.title) : "Join a room", "You need no account.")}
      ${card("You are invited", html`${value ? invitation(value) : nothing}${form}`, value ? headCount(value) : undefined)}
      <p class="muted">${wayBack}</p>${elsewhere}`;
  }

  private renderForm(door: Door | null) {
    const busy = this.actions.busy("join");
    return html`<form class="stack" @submit=${this.actions.submit("join", (fields) => this.join(door, fields))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${door && door.roles.length > 1 ? html`<label>Your role<select name="role">${door.roles.map((role) => html`<option value=${role.id}>${plain(role.label)}</option>`)}</select></label>` : nothing}
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${busy}>${busy ? "Joining…" : "Join the room"}</button>
      <p class="muted">Next you say whether you can come. Whoever runs this server holds your key, and could sign for you
        or read your private answers. Those are erased when the room ends. Your name and messages are kept longer.</p>
    </form>`;
  }
}
