import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { connection, isLoopback } from "../api/nodes.js";
import { Component } from "../ui/component.js";
import { Loader } from "../ui/loader.js";
import { qrCode } from "../ui/qr.js";
import { call } from "./api.js";
import { actionButton, type Context } from "./context.js";
import { linkField, loopbackWarning } from "./copy.js";
import { keepSeat } from "./seats.js";
import type { Door } from "./types.js";

/** A host without public_url knows only its loopback address. The address at which this page reaches it is then the better one. */
const reachable = (link: string) => (isLoopback(link) ? `${connection().origin}/${new URL(link).hash}` : link);

/** The owner's ways to let others in. */
@customElement("dd-room-share")
export class Share extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private personal = "";
  private door = new Loader(this, () => this.fetchDoor("/v1/coalition/door"));

  private async fetchDoor(path: string, body?: object) {
    const { seat } = this.context;
    const door = await call<Door>(path, { token: seat.token, body });
    keepSeat(Object.assign(seat, { code: door.code }));
    return door;
  }

  private invite = async () => {
    const { invitations } = await call<{ invitations: { link: string }[] }>("/v1/invitations", { token: this.context.seat.token, body: { kind: "member", count: 1 } });
    this.personal = invitations[0]?.link ?? "";
  };

  private replace = async () => {
    if (confirm("Replace the code? The old code and link stop working. Those who have joined stay.")) this.door.value = await this.fetchDoor("/v1/room/code", {});
  };

  override render() {
    const { context } = this;
    return this.door.render(({ code, link }) => html`<div class="stack tight">
      ${linkField("Link to the room", reachable(link), "primary")}${loopbackWarning(reachable(link))}
      <small class="muted">Anybody with this link or the code <strong class="short-code">${code}</strong> can join,
        until the event is over.</small>
      <details><summary>More ways to invite, and a QR code</summary><div class="stack tight">
        ${qrCode(reachable(link), "QR code of the room's link")}
        ${this.personal ? linkField("Link for one person", reachable(this.personal)) : nothing}${context.actions.error("invite")}
        <div class="actions">${actionButton(context, "invite", "Make a link for one person", this.invite)}${actionButton(context, "invite", "Replace the code", this.replace)}</div></div></details>
    </div>`);
  }
}
