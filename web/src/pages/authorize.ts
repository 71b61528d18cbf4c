import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { ApiError } from "../api/index.js";
import { allow, readRequest, type AuthorizationRequest } from "../identity/consent.js";
import { current, onIdentity, type Identity } from "../identity/index.js";
import { card, errorNotice, facts, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { text } from "../ui/text.js";
import { clientFacts, destination } from "./authorize-client.js";
import { FormPage } from "./enrol.js";

export const scopeNames: Record<string, string> = { acp: "reviews", agora: "votes", bounce: "documents", deliberatic: "debates" };

const scopeActions: Record<string, string> = {
  acp: "Ask for reviews, and approve or reject them",
  agora: "Open votes, vote and veto",
  bounce: "Start and revise documents",
  deliberatic: "Open, argue in and decide debates",
};

const day = 24 * 3_600_000;
const lifetimes: [label: string, ms: number][] = [["1 hour", day / 24], ["1 day", day], ["30 days", 30 * day], ["1 year", 365 * day]];

/** The consent page of OAuth. */
@customElement("dd-authorize")
export class AuthorizePage extends FormPage {
  @property() query = "";
  @state() private left = false;
  @state() private confirmingSeat = false;
  private request = new Loader(this, async () => {
    const [request] = await Promise.all([readRequest(this.query), import("./authorize-seat.js")]);
    return request;
  });
  private stopListening = () => {};

  override connectedCallback() {
    super.connectedCallback();
    this.stopListening = onIdentity(() => this.requestUpdate());
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.stopListening();
  }

  /** The page stays open if the URL starts another application. */
  private leave(url: string) {
    this.left = true;
    location.replace(url);
  }

  private consent(request: AuthorizationRequest, me: Identity) {
    const sign = this.submits(async (form) => {
      const name = `${request.client_name} (at ${location.host})`.slice(0, 256);
      this.leave(await allow(me, this.query, { name, scope: form.getAll("scope") as string[], life_ms: Number(form.get("life")) }));
    });
    return html`<form class="stack" @submit=${sign}>
      ${facts([...clientFacts(request), ["Acts as", html`<strong>${text(me.name)}</strong> <span class="muted">(${me.id})</span>`]])}
      <fieldset>
        <legend>It may</legend>
        <label class="choice"><input type="checkbox" checked disabled />Read everything that you can read</label>
        ${request.scope.map((scope) => html`<label class="choice"><input type="checkbox" name="scope" value=${scope} checked />${scopeActions[scope] ?? scope}</label>`)}
      </fieldset>
      <label>For <select name="life">${lifetimes.map(([label, ms]) => html`<option value=${ms} ?selected=${ms === 30 * day}>${label}</option>`)}</select></label>
      <p class="muted">
        This node keeps a key that signs for you within these limits. ${me.kind === "agent" ? nothing : "The client is told to ask you before each action."}
        You can revoke the key under Devices.
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>${this.busy ? "Signing…" : "Allow"}</button>
        <button type="button" ?disabled=${this.busy} @click=${() => this.leave(request.deny)}>Deny</button>
      </div>
    </form>`;
  }

  /** A client gets an account or a seat, never both. */
  private choices(request: AuthorizationRequest) {
    const me = request.seat_only ? undefined : current();
    const signIn = html`<h2>Or sign in, if you have an account</h2><dd-sign-in></dd-sign-in>`;
    const signedOut = html`<button @click=${() => this.leave(request.deny)}>Deny</button>
      ${request.seat_only ? nothing : signIn}`;
    return html`${me && !this.confirmingSeat ? card("Requested access", this.consent(request, me)) : nothing}
      <dd-authorize-seat .query=${this.query} .request=${request} .leave=${(url: string) => this.leave(url)}
        .confirming=${(now: boolean) => (this.confirmingSeat = now)}></dd-authorize-seat>
      ${me || this.confirmingSeat ? nothing : signedOut}`;
  }

  private body() {
    if (this.left) return notice("good", "Returning to the client", "You can close this tab.");
    const { error } = this.request;
    const back = error instanceof ApiError && error.details.redirect;
    if (typeof back === "string") {
      return html`${errorNotice(error)}${facts([["The error goes to", destination(back)]])}
        <button @click=${() => this.leave(back)}>Return to the client</button>`;
    }
    return this.request.render((request) => this.choices(request));
  }

  override render() {
    return html`${pageHeader("Authorize an MCP client", "Continue only if you have just connected this client yourself.")}${this.body()}`;
  }
}
