import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { draftInvitation, keysOf, type Draft } from "../identity/devices.js";
import { current, type Identity } from "../identity/index.js";
import { persist } from "../identity/offers.js";
import { watchKeys } from "../identity/watch.js";
import { FormPage } from "../pages/enrol.js";
import { icon } from "../ui/icons.js";
import { badge, card, notice, pageHeader } from "../ui/layout.js";
import { ago } from "../ui/time.js";
import { activate } from "./code.js";
import { wayBack, type WayBack } from "./way-back.js";

/** Chromium has it. Other browsers offer to save a password when its form is submitted. */
declare const PasswordCredential: (new (form: HTMLFormElement) => Credential) | undefined;

export const recoveryPage = () => html`<a class="back" href="#/">${icon("back")}Inbox</a>
  ${pageHeader("If this browser loses your key")}<dd-recovery begin></dd-recovery>`;

/** Makes the person's recovery code. It is activated only once they have it, so an unsaved code replaces no saved one. */
@customElement("dd-recovery")
export class Recovery extends FormPage {
  /** Shows a new code at once, if the person has none. */
  @property({ type: Boolean }) begin = false;
  @state() private draft: Draft | undefined;
  @state() private visible = false;
  @state() private copied = false;
  @state() private kept = true;
  private back = watchKeys(this, async (me) => {
    const back = wayBack(me, await keysOf(me));
    if (this.begin && back && !back.own.expires_ms && !back.code) await this.make(me, back);
    this.begin = false;
    return back;
  });

  override connectedCallback() {
    super.connectedCallback();
    void persist().then((kept) => (this.kept = kept));
  }

  private async make(me: Identity, { own }: WayBack) {
    [this.draft, this.visible, this.copied] = [await draftInvitation(me, me.id, own.scope ?? []), false, false];
  }

  private async copy({ token }: Draft) {
    await navigator.clipboard.writeText(token);
    this.copied = true;
  }

  private async activate(draft: Draft) {
    await activate(draft);
    const form = this.querySelector("form");
    if (form && typeof PasswordCredential !== "undefined") {
      navigator.credentials.store(new PasswordCredential(form)).catch(() => undefined); // the person has their own copy
    }
    this.draft = undefined;
    this.back.reload();
  }

  private form(me: Identity, draft: Draft) {
    return html`<form class="stack" @submit=${this.submits(() => this.activate(draft))}>
      <label>Account <input name="username" autocomplete="username" readonly .value=${me.id} /></label>
      <label>New recovery code
        <input name="password" class="mono" type=${this.visible ? "text" : "password"} autocomplete="new-password" readonly
          .value=${draft.token} />
      </label>
      <div class="actions">
        <button type="button" @click=${() => this.run(() => this.copy(draft))}>${this.copied ? "Copied" : "Copy code"}</button>
        <button type="button" @click=${() => (this.visible = !this.visible)}>${this.visible ? "Hide" : "Show"} code</button>
      </div>
      ${notice("warn", "Keep it in a password manager, or on paper",
        "Do not put it into a file, a terminal or a chat that an agent can read: with it, an agent approves its own calls.")}
      <label class="choice"><input type="checkbox" required />I have saved it. It is not shown again.</label>
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Activate this code</button>
        <button type="button" class="quiet" ?disabled=${this.busy} @click=${() => (this.draft = undefined)}>Cancel</button>
      </div>
    </form>`;
  }

  private offer(me: Identity, back: WayBack) {
    const make = () => this.run(() => this.make(me, back));
    const made = back.code ? html`Yours was made ${ago(back.code.since_ms)}. A new one replaces it.` : nothing;
    return html`<p class="muted">A recovery code signs one browser in as you, with this one's origin and powers. ${made}</p>
      ${this.draft ? this.form(me, this.draft) : html`<div class="actions">
        <button ?disabled=${this.busy} @click=${make}>${back.code ? "Replace the recovery code" : "Make a recovery code"}</button>
      </div>`}`;
  }

  override render() {
    const [me, back] = [current(), this.back.value];
    if (!me || !back || back.own.expires_ms) return nothing;
    const warning = notice(back.safe ? "neutral" : "warn", "This browser has not promised to keep your key",
      "It may erase the key when disk space is short. Safari also does so after 7 days of use without a visit to this site.");
    const body = [this.kept || this.draft ? nothing : warning, this.offer(me, back), this.failure()];
    return card("Recovery code", body, back.code ? badge("Active", "good") : nothing);
  }
}
