import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { connection, isLoopback } from "../api/nodes.js";
import { Component } from "../ui/component.js";
import { card } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { qrCode } from "../ui/qr.js";
import { Actions } from "./actions.js";
import { call } from "./api.js";
import type { Door } from "./types.js";

/** Selects a link and copies it. The clipboard API is missing on a page without HTTPS, where the selection remains. */
function copy(event: Event) {
  const button = event.currentTarget as HTMLButtonElement;
  const input = button.parentElement?.querySelector("input");
  input?.select();
  if (input && "clipboard" in navigator) navigator.clipboard.writeText(input.value).then(() => button.classList.add("copied"), () => undefined);
}

export const linkField = (label: string, link: string) => html`<div class="link-field">
  <label>${label}<input readonly .value=${link} /></label><button type="button" aria-description=${label} @click=${copy}>Copy</button></div>`;

/** A host without public_url knows only its loopback address. The address at which this page reaches it is then the better one. */
const reachable = (link: string) => (isLoopback(link) ? `${connection().origin}/${new URL(link).hash}` : link);

/** The owner's ways to let others in. */
@customElement("dd-room-share")
export class Share extends Component {
  @property({ attribute: false }) token = "";
  @state() private personal = "";
  private actions = new Actions(this);
  private door = new Loader(this, () => call<Door>("/v1/coalition/door", { token: this.token }));

  private invite = () => void this.actions.run("invite", async () => {
    const { invitations } = await call<{ invitations: { link: string }[] }>("/v1/invitations", { token: this.token, body: { kind: "member", count: 1 } });
    this.personal = invitations[0]?.link ?? "";
  });

  override render() {
    return card("Invite the others", this.door.render(({ code, link }) => html`
      <div class="invite">${qrCode(reachable(link), "QR code of the room's link")}
        <div><span class="muted">Short code</span><p class="short-code">${code}</p><p class="muted">Everybody who has the code or the link can join.</p></div></div>
      ${linkField("Link to the room", reachable(link))}
      ${this.personal ? linkField("Link for one person", reachable(this.personal)) : nothing}${this.actions.error("invite")}
      <div class="actions"><button class="small" ?disabled=${this.actions.busy("invite")} @click=${this.invite}>Make a link for one person</button></div>`));
  }
}
