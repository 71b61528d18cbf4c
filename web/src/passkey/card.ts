import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { ApiError, codeOf } from "../api/errors.js";
import { isLoopback } from "../api/nodes.js";
import { keysOf } from "../identity/devices.js";
import { current, type Identity } from "../identity/index.js";
import {
  addressesOf, anyOf, listPasskeys, makePasskey, registerPasskey, removeLostPasskey, removePasskey, roamingLabel, worksHere,
  type Passkey,
} from "../identity/passkeys.js";
import { watchKeys } from "../identity/watch.js";
import { whyNoPasskeys, type PublicPasskey } from "../identity/webauthn.js";
import { deviceName, FormPage } from "../pages/enrol.js";
import "../pages/move.js";
import { icon } from "../ui/icons.js";
import { badge, card, notice, pageHeader } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { ago } from "../ui/time.js";

export const passkeysPage = () => html`<a class="back" href="#/">${icon("back")}Inbox</a>
  ${pageHeader("Approve with a passkey")}<dd-move></dd-move><dd-passkeys></dd-passkeys>`;

const steps = {
  create: "Create the passkey in your browser's dialog…",
  new: "Confirm once more with the new passkey…",
  earlier: "Now confirm with a passkey that you already had…",
};

const select = (event: Event) => (event.target as HTMLInputElement).select();

const elsewhere = (all: Passkey[]) => notice("neutral", html`Your passkeys work only at ${text(addressesOf(all))}`,
  `All of them must share one address, because adding another takes the first. Open the console there on this device too.
  If it cannot reach that address, remove your passkeys there, add new ones at an address that all your devices reach,
  and have the rules that pin you changed.`);

const localOnly = html`<p class="muted">Your phone cannot reach this address, and all your passkeys must share one.
  To approve on a phone too, add them at the node's HTTPS name instead.</p>`;

/** The person's passkeys, which they add and remove here. */
@customElement("dd-passkeys")
export class Passkeys extends FormPage {
  /** What the browser's dialog is asking for. */
  @state() private step: keyof typeof steps | undefined;
  /** A passkey that is on a device, and not yet in the cluster. A further try goes on with it. */
  @state() private made: PublicPasskey | undefined;
  /** The kid whose removal awaits a second click. */
  @state() private doomed = "";
  private passkeys = watchKeys(this, async (me) => {
    const [keys, all] = await Promise.all([keysOf(me), listPasskeys(me.id)]);
    const own = keys.find(({ kid }) => kid === me.jwk.kid);
    return { all, removesLost: me.kind === "human" && own?.scope?.includes("people") && !own.expires_ms };
  });

  private async add(me: Identity, form: FormData) {
    const roaming = form.has("roaming");
    const name = (form.get("name") as string).trim() || (roaming ? "Phone or security key" : deviceName());
    try {
      this.step = "create";
      this.made ??= await makePasskey(me, roaming);
      await registerPasskey(this.made, name, (which) => (this.step = which));
      this.querySelector("form")?.reset();
      this.made = undefined;
    } catch (error) {
      const mayWork = codeOf(error) === "passkey_cancelled" || (error instanceof ApiError && error.outcomeUnknown);
      if (!mayWork) this.made = undefined;
      throw error;
    } finally {
      this.step = undefined;
      this.passkeys.reload();
    }
  }

  private async drop(me: Identity, { kid }: Passkey, remove: typeof removeLostPasskey = removePasskey) {
    await remove(me, kid);
    this.doomed = "";
    this.passkeys.reload();
  }

  private row(me: Identity, passkey: Passkey) {
    const { kid, name = "Passkey", origins, since_ms, line } = passkey;
    const doomed = this.doomed === kid;
    const label = doomed ? "Yes, remove" : "Remove";
    const click = () => (doomed ? this.run(() => this.drop(me, passkey)) : (this.doomed = kid));
    const removesLost = this.passkeys.value?.removesLost;
    const ifLost = removesLost ? "this device may do without" : "ask your operator or your team's lead";
    const lost = html`<button class="small danger" ?disabled=${this.busy}
      @click=${() => this.run(() => this.drop(me, passkey, removeLostPasskey))}>Remove without a passkey</button>`;
    return html`<li>
      ${icon("key")}
      <div class="stack tight">
        <div>
          <div class="row"><strong>${text(name)}</strong>${worksHere(passkey) ? nothing : badge("Not at this address")}</div>
          <div class="muted">Added ${ago(since_ms)} for ${text(origins.join(", "))}<br />A rule pins it as <code>${kid}</code></div>
        </div>
        <input class="mono" readonly aria-label="Keys file line of ${plain(name)}" .value=${line} @focus=${select} />
        ${doomed ? html`<div role="status">Rules that pin it will no longer count your approvals. Removing it takes one of your
          passkeys; if you have lost them all, ${ifLost}.</div>` : nothing}
      </div>
      <div class="actions">
        <button class=${doomed ? "small danger" : "small"} aria-label="${label}: ${plain(name)}" ?disabled=${this.busy}
          @click=${click}>${label}</button>
        ${doomed && removesLost ? lost : nothing}
        ${doomed ? html`<button class="small quiet" @click=${() => (this.doomed = "")}>Cancel</button>` : nothing}
      </div>
    </li>`;
  }

  private form(me: Identity, all: Passkey[]) {
    const problem = whyNoPasskeys();
    if (problem) return notice("neutral", "You cannot use a passkey here", `The reason: ${problem.message}. To use one, ${problem.fix}.`);
    if (all.length > 0 && !all.some(worksHere)) return elsewhere(all);
    const hint = all.length > 0
      ? `Add further passkeys from a device that has ${anyOf(all)}, which must confirm them.`
      : "A passkey on your phone also works on your computer. One on your computer may work only there.";
    return html`<p class="muted">${text(hint)}</p>
    <form class="one-field" @submit=${this.submits((form) => this.add(me, form))}>
      <label class="choice"><input type="checkbox" name="roaming" />${roamingLabel}</label>
      <label>Name of a new passkey <input name="name" maxlength="64" autocomplete="off" placeholder=${deviceName()} /></label>
      <button class="primary" ?disabled=${this.busy}>${this.made && !this.busy ? "Finish adding the passkey" : "Add a passkey"}</button>
    </form>${all.length === 0 && isLoopback(location.origin) ? localOnly : nothing}`;
  }

  override render() {
    const [me, all] = [current(), this.passkeys.value?.all];
    if (!me || me.kind === "agent" || !all) return nothing;
    return card("Passkeys", html`
      <p class="muted">A rule can require a passkey for each approval. It works at the address where you add it, and stays yours
        when you sign out. Its line is for <code class="nowrap">deliberd proof verify --keys</code>, and is no secret.</p>
      ${all.length > 0 ? html`<ul class="key-list">${all.map((passkey) => this.row(me, passkey))}</ul>` : nothing}
      ${this.form(me, all)}${this.step ? notice("neutral", steps[this.step]) : this.failure()}`);
  }
}
