import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import type { AuthorizationRequest } from "../identity/consent.js";
import {
  allowSeat, describeSeat, heldSeats, lookUp, takeSeat, type HeldSeat, type Invitation,
} from "../identity/seat-consent.js";
import { field } from "../room/actions.js";
import { newKey } from "../room/api.js";
import "../room/clients.js";
import { findSeat, keepSeat, seatInLink, type Seat } from "../room/seats.js";
import { timeInWords } from "../room/times.js";
import { card, facts, notice } from "../ui/layout.js";
import { plain, prose, text } from "../ui/text.js";
import { clientFacts } from "./authorize-client.js";
import { FormPage } from "./enrol.js";

/** An invitation with the Idempotency-Key of its use, or a seat that the person has. */
type Choice = { place: Invitation; key: string } | { place: HeldSeat; seat: Seat };

function invitationFacts({ door, goal, coalition_id, room, redeem, participant }: Invitation) {
  const rows: [string, unknown][] = [["You join", html`<strong>${prose(door?.title || goal || coalition_id)}</strong>`]];
  const slots = door?.when ? [door.when] : (door?.slots ?? []);
  if (slots.length > 0) {
    const times = slots.map((slot) => html`<div>${timeInWords(slot)}</div>`);
    rows.push([times.length > 1 ? "Possible times" : "When", times]);
  }
  if (door?.place) rows.push(["Where", prose(door.place)]);
  const jobs = (door?.job_list ?? []).map(({ title }) => html`<div>${prose(title)}</div>`);
  if (jobs.length > 0) rows.push(["Jobs to share", jobs]);
  if (!room && redeem.invitation) rows.push(["Acts as", html`<strong>${text(participant)}</strong>`]);
  return rows;
}

const seatFacts = (seat: Seat, place: HeldSeat): [string, unknown][] => [
  ["Your seat in", html`<strong>${prose(seat.goal || place.goal || place.coalition_id)}</strong>`],
  ["Acts as", html`<strong>${text(seat.name || place.participant)}</strong>`],
];

/** A visitor has one role in a room. A member of another Coalition can hold several. */
function roleFields(place: Invitation | HeldSeat) {
  if ("joined" in place && place.joined) return nothing;
  const inRoom = "redeem" in place && place.redeem.code ? (place.door?.roles ?? []) : [];
  const roles = place.room ? inRoom : place.roles.map((id) => ({ id, label: id }));
  if (roles.length < 2) return roles.map(({ id }) => html`<input type="hidden" name="role" value=${id} />`);
  return html`<fieldset>
    <legend>Your role</legend>
    ${roles.map(({ id, label }, i) => html`<label class="choice">
      <input type=${place.room ? "radio" : "checkbox"} name="role" value=${id} ?checked=${i === 0} />${plain(label)}
    </label>`)}
  </fieldset>`;
}

/** The consent page's part for guests: it gives the client one seat, and needs no account. */
@customElement("dd-authorize-seat")
export class AuthorizeSeat extends FormPage {
  @property() query = "";
  @property({ attribute: false }) request!: AuthorizationRequest;
  @property({ attribute: false }) leave!: (url: string) => void;
  /** Hears whether a seat is being confirmed, so that the page never shows two forms with "Allow". */
  @property({ attribute: false }) confirming!: (now: boolean) => void;
  @state() private choice: Choice | undefined;

  private choose(choice?: Choice) {
    this.choice = choice;
    this.error = undefined;
    this.confirming(choice !== undefined);
    void this.updateComplete.then(() => this.querySelector("form")?.focus());
  }

  private async chooseSeat(seat: Seat) {
    const place = await describeSeat(seat);
    // The token decides whose seat it is, so an altered link cannot replace another seat in this browser.
    this.choose({ place, seat: { ...seat, participant: place.participant } });
  }

  private async read(pasted: string) {
    const linked = seatInLink(pasted);
    if (linked) return this.chooseSeat(linked);
    try {
      const place = await lookUp(pasted);
      if (place.door?.open === false) throw new Error("Nobody new can join this room. Ask its organizer.");
      this.choose({ place, key: newKey() });
    } catch (error) {
      const taken = heldSeats().find(({ code }) => code && pasted.includes(code));
      if (!taken) throw error;
      await this.chooseSeat(taken);
    }
  }

  private async allow(choice: Choice, form: FormData) {
    const roles = form.getAll("role") as string[];
    const seat = "seat" in choice ? choice.seat : await takeSeat(choice.place, field(form, "name"), roles[0], choice.key);
    const redirect = await allowSeat(seat, this.query, roles);
    // A seat from a pasted link is kept too, since only this node's pages can disconnect the client.
    const held = findSeat(seat.room, seat.participant);
    if (choice.place.room) keepSeat({ goal: choice.place.goal, ...seat, ...held, token: seat.token });
    this.leave(redirect);
  }

  private seatList(title: string, seats: Seat[]) {
    if (seats.length === 0) return nothing;
    return html`<h3>${title}</h3>
      ${seats.map((seat) => html`<div role="group" aria-label=${plain(seat.goal || seat.room)}>
        <p>${prose(seat.goal || seat.room)}</p>
        <button type="button" ?disabled=${this.busy} @click=${() => this.run(() => this.chooseSeat(seat))}>
          <span>Continue as ${text(seat.name || seat.participant)}</span>
        </button>
      </div>`)}`;
  }

  private chooser() {
    const read = this.submits((form) => this.read(field(form, "invitation")));
    return html`<form class="stack" tabindex="-1" @submit=${read}>
      <p>You need no account. You will see what you are joining before you decide.</p>
      <label>Invitation, link or short code
        <input name="invitation" required autocomplete="off" autocapitalize="none" spellcheck="false" />
      </label>
      ${this.failure()}
      <button class="primary" ?disabled=${this.busy}>Next</button>
      ${this.seatList("Or use a seat that you have", heldSeats())}
    </form>`;
  }

  private confirmation(choice: Choice) {
    const isNew = "key" in choice;
    const about = isNew ? invitationFacts(choice.place) : seatFacts(choice.seat, choice.place);
    const earlier = heldSeats().filter(({ room }) => room === choice.place.coalition_id);
    const name = html`<label>Your name
      <input name="name" required pattern=".*\\S.*" maxlength="40" autocomplete="given-name" />
    </label>`;
    return html`<form class="stack" tabindex="-1" @submit=${this.submits((form) => this.allow(choice, form))}>
      ${facts([...about, ...clientFacts(this.request)])}
      ${isNew
        ? this.seatList("You have joined already", earlier)
        : html`<dd-seat-clients .seat=${choice.seat}></dd-seat-clients>`}
      ${isNew && choice.place.door ? name : nothing}
      ${roleFields(choice.place)}
      <p>
        The client can read and answer for you there, and nowhere else, until you disconnect it or leave.
        It is told to ask you before it agrees to anything.
      </p>
      ${notice("warn", "The servers hold your key",
        "This is a hosted seat. Whoever runs one of the cluster's voters could sign for you and read your private answers.")}
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>${isNew ? "Join and allow" : "Allow"}</button>
        <button type="button" ?disabled=${this.busy} @click=${() => this.leave(this.request.deny)}>Deny</button>
        <button type="button" ?disabled=${this.busy} @click=${() => this.choose()}>Back</button>
      </div>
    </form>`;
  }

  override render() {
    return card("Join a room or a Coalition", this.choice ? this.confirmation(this.choice) : this.chooser());
  }
}
