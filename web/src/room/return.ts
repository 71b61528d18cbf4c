import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { connection } from "../api/nodes.js";
import { Component } from "../ui/component.js";
import { badge } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { call } from "./api.js";
import "./clients.js";
import { fold, type Context } from "./context.js";
import { copy, loopbackWarning } from "./copy.js";
import { notifyState, renewNotify, setNotify } from "./notify.js";
import { organizes } from "./outline.js";
import "./passphrase.js";
import { keepSeat, seatLink } from "./seats.js";

/** What brings a person back: their own link, and notifications. The owner's is marked until it is saved. */
@customElement("dd-room-return")
export class Return extends Component {
  @property({ attribute: false }) context!: Context;
  private post = (path: string, body: object) => call(path, { token: this.context.seat.token, body });
  private notifying = new Loader(this, async () => {
    const { room } = this.context.seat;
    await renewNotify(room, this.post).catch(() => undefined); // the switch then shows that it is off
    return notifyState(room);
  });

  private saved = () => {
    // Closing the fold would lose a passphrase that is typed and not yet set.
    const typed = this.querySelector<HTMLInputElement>("[name=passphrase]");
    if (typed?.value) return typed.form?.requestSubmit();
    keepSeat(Object.assign(this.context.seat, { linkSaved: true }));
    this.dispatchEvent(new Event("saved"));
  };

  private toggle = (event: Event) => {
    const { seat, actions } = this.context;
    const box = event.target as HTMLInputElement;
    void actions.run("notify", () => setNotify(seat.room, box.checked, this.post).finally(async () => {
      box.checked = (await notifyState(seat.room)) === "on";
      this.notifying.reload();
    }));
  };

  override render() {
    const { seat, room } = this.context;
    const link = seatLink(seat, connection().origin);
    const body = html`<p><strong>This is not the link for guests.</strong> It gets you back in from any phone or browser.
      Send it only to yourself: whoever has it can answer as you.</p>
      <div class="stack tight copyable"><label>Your own link<input readonly .value=${link} /></label>
        <div class="actions"><button type="button" @click=${copy}>Copy my secret link</button></div></div>
      ${loopbackWarning(link)}`;
    if (room.phase === "ended") return fold("Your own link", body);
    const owner = organizes(room);
    const ways = html`${body}${owner ? html`<dd-room-passphrase .token=${seat.token}></dd-room-passphrase>` : nothing}`;
    const done = html`<div class="actions"><button @click=${this.saved}>I have saved it</button></div>`;
    const title = owner ? "Your own link and passphrase" : "Your own link";
    const reminder = html`Keep your own link ${badge("Not saved yet", "warn")}`;
    return html`<div class="stack">
      ${seat.linkSaved || !owner ? fold(title, ways) : fold(reminder, html`${ways}${done}`)}
      ${this.renderSwitch()}
      <dd-seat-clients .seat=${seat}></dd-seat-clients></div>`;
  }

  private renderSwitch() {
    const { actions } = this.context;
    const { value = "unsupported" } = this.notifying;
    if (value === "unsupported") return nothing;
    return html`<div class="card card-body"><label class="choice">
        <input type="checkbox" role="switch" .checked=${value === "on"} ?disabled=${value === "denied" || actions.busy("notify")} @change=${this.toggle} />Notify me when it is my turn</label>
      ${value === "denied" ? html`<small class="muted">Allow notifications for this site in your browser's settings first.</small>` : nothing}${actions.error("notify")}</div>`;
  }
}
