// The organizer's passphrase: setting it in the room, and using it at the room's ordinary link.
import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { Actions, field } from "./actions.js";
import { call } from "./api.js";
import { fold } from "./context.js";
import { findSeat, keepSeat, pathOf, seatOf } from "./seats.js";
import type { Joined } from "./types.js";

const path = "/v1/room/passphrase";

@customElement("dd-room-passphrase")
export class Passphrase extends Component {
  @property({ attribute: false }) token = "";
  private actions = new Actions(this);
  private stored = new Loader(this, () => call<{ set: boolean }>(path, { token: this.token }));

  private async store(passphrase: string) {
    await call(path, { token: this.token, body: { passphrase } });
    this.stored.reload();
  }

  private save = this.actions.submit("store", async (fields, form) => {
    await this.store(field(fields, "passphrase"));
    form.reset();
  });

  override render() {
    const set = this.stored.value?.set;
    const busy = this.actions.busy("store");
    const use = "In any browser, open the link that you send to guests, and choose “I am the organizer”.";
    // The field shows its text: a typing error would go unnoticed until the passphrase is needed.
    return html`<form class="stack tight" @submit=${this.save}>
      ${set ? notice("good", "Your passphrase is set", use) : nothing}
      <div class="link-field">
        <label>${set ? "Change the passphrase" : "Or choose a passphrase"}
          <input name="passphrase" required pattern=".*\\S.*" autocomplete="off" autocapitalize="none" spellcheck="false" />
        </label>
        <button ?disabled=${busy}>Set it</button>
      </div>
      <small class="muted">With it, the guests' link lets you back in. Use three or four words, of 12 characters or more
        together. The server sees it, so do not reuse a password.</small>
      ${this.actions.error("store")}
      ${set ? html`<div class="actions"><button type="button" class="small" ?disabled=${busy}
        @click=${() => void this.actions.run("store", () => this.store(""))}>Remove the passphrase</button></div>` : nothing}
    </form>`;
  }
}

@customElement("dd-room-organizer")
export class Organizer extends Component {
  /** The room's short code. */
  @property() code = "";
  private actions = new Actions(this);

  private restore = this.actions.submit("restore", async (fields) => {
    const body = { code: this.code, passphrase: field(fields, "passphrase") };
    const seat = seatOf(await call<Joined>("/v1/door/owner", { body }));
    const held = findSeat(seat.room, seat.participant); // its pinned host key stays
    navigate(pathOf(keepSeat({ ...seat, ...held, token: seat.token, code: this.code, linkSaved: true })), true);
  });

  override render() {
    return fold("I am the organizer", html`<form class="stack" @submit=${this.restore}>
      <label>Passphrase<input name="passphrase" type="password" required autocomplete="off" />
        <small>The one that you chose for this room.</small></label>
      ${this.actions.error("restore")}
      <div class="actions"><button ?disabled=${this.actions.busy("restore")}>Open my room</button></div>
    </form>`);
  }
}
