import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { query, subscribe, type SecondaryKey } from "../api/index.js";
import { home, isLoopback, outsideAddress } from "../api/nodes.js";
import { invite, revoke } from "../identity/devices.js";
import { current, whySignedOut, type Identity } from "../identity/index.js";
import { choices } from "../notify/browser.js";
import { disablePush, removeWebhooks } from "../notify/push.js";
import "../notify/settings.js";
import "../passkey/card.js";
import "../recovery/card.js";
import { wayBack } from "../recovery/way-back.js";
import { dateTime } from "../ui/format.js";
import { icon, type IconName } from "../ui/icons.js";
import { badge, card, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { ago, timeLeft } from "../ui/time.js";
import { scopeNames } from "./authorize.js";
import { qrCode } from "../ui/qr.js";
import { FormPage } from "./enrol.js";
import "./move.js";
import "./upgrade.js";

const icons: Record<SecondaryKey["role"], IconName> = { device: "device", delegation: "key", invitation: "clock", spare: "key" };

const nameOf = (key: SecondaryKey) => key.name ?? (key.recovery ? "Recovery code" : "Sign-in link");

const powers: Record<string, string> = { people: "manage people", upgrade: "upgrade the cluster" };

/** What a device or a link may do for the operator, in words; empty if nothing. */
const powersOf = (scopes: string[]) => scopes.map((name) => powers[name] ?? name).join(" and ");

function details(key: SecondaryKey, all: SecondaryKey[]) {
  const issuer = all.find((other) => other.kid === key.issuer);
  const scope = key.scope?.length ? `Reads, and acts in ${key.scope.map((name) => scopeNames[name] ?? name).join(", ")}` : "Reads only";
  return html`${key.role === "delegation" ? html`${scope}<br />` : key.scope?.length ? html`May ${powersOf(key.scope)}<br />` : nothing}
    Added ${ago(key.since_ms)}${issuer ? html` from ${text(nameOf(issuer))}` : nothing}${key.expires_ms ? html` · ${timeLeft(key.expires_ms)}` : nothing}
    · <code class="nowrap" title=${key.kid}>${key.kid.slice(0, 8)}</code>
    ${key.role === "device" && key.expires_ms ? html`<br />Its sign-in expires on ${dateTime(key.expires_ms)}` : nothing}
    ${key.role === "device" && key.origin ? html`<br />Origin <code>${key.origin}</code>, installed by ${text(key.installed_by ?? "")}` : nothing}`;
}

/** The line comes from the key that this browser holds, and not from a node. */
const publicKey = (me: Identity) => card("This browser's public key", html`
  <p class="muted">Give this line to whoever checks your approvals with <code class="nowrap">deliberd proof verify --keys</code>. It is no secret.</p>
  <input class="mono" readonly aria-label="Line for a keys file" .value=${`${me.id} ed25519:${me.jwk.x}`} @focus=${(event: Event) => (event.target as HTMLInputElement).select()} />`);

/** A row of registry.dependents: something that came from a key. */
interface Dependent {
  kind: Exclude<SecondaryKey["role"], "spare"> | "webhook" | "key";
  name?: string;
  principal: string;
  effect: "revoked" | "paused" | "kept";
  unknown_origin?: boolean;
}

const kinds: Record<Dependent["kind"], string> = {
  device: "The browser", delegation: "The MCP client", invitation: "An unused link", webhook: "The webhook to", key: "The primary key",
};
const effects: Record<Dependent["effect"], string> = { revoked: "stops working too", paused: "is paused", kept: "keeps working" };

function consequence(d: Dependent) {
  const owner = d.principal === current()?.id ? nothing : html` of ${text(d.principal)}`;
  const origin = d.unknown_origin ? " It is not known which device added it." : nothing;
  return html`<div>${kinds[d.kind]} ${text(d.name ?? "")}${owner} ${effects[d.effect]}.${origin}</div>`;
}

export const devicesPage = () => html`<dd-devices></dd-devices>`;

/** The person's browsers, MCP clients and unused links. */
@customElement("dd-devices")
export class DevicesPage extends FormPage {
  @state() private link: { path: string; key: SecondaryKey } | undefined;
  /** Where the other device reaches the node. */
  @state() private address = "";
  /** The kid whose revocation awaits a second click. */
  @state() private doomed = "";
  /** What that revocation would affect. */
  @state() private affected: Dependent[] = [];
  /** Whether the devices that others have enrolled through its links stay. */
  @state() private invited: "keep" | undefined;
  @state() private copied = false;
  /** Whether a new device gets this one's scopes. */
  @state() private passOn = false;
  private unsubscribe = () => {};
  private keys = new Loader(this, async () => {
    const me = current();
    if (!me) throw whySignedOut();
    const shown = this.link;
    const { keys } = await query<{ keys: SecondaryKey[] }>("registry.keys", { id: me.id });
    if (shown === this.link && !keys.some((key) => key.kid === shown?.key.kid)) this.link = undefined;
    return keys;
  });

  override connectedCallback() {
    super.connectedCallback();
    this.unsubscribe = subscribe((event) => event.type.startsWith("registry.") && event.subject === current()?.id && this.keys.reload(), this.keys.reload);
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.unsubscribe();
  }

  private scopes(me: Identity): string[] {
    return this.keys.value?.find((key) => key.kid === me.jwk.kid)?.scope ?? [];
  }

  private async add(me: Identity) {
    this.address ||= await outsideAddress();
    [this.link, this.copied] = [await invite(me, me.id, this.passOn ? this.scopes(me) : []), false];
    this.keys.reload();
  }

  private async askFirst(me: Identity, kid: string, invited: "keep" | undefined) {
    [this.doomed, this.invited, this.affected] = [kid, invited, this.doomed === kid ? this.affected : []];
    const params = { id: me.id, kid, signer: me.jwk.kid, invited };
    // The list is only advice, so its failure must not prevent a revocation.
    const list = await query<{ dependents: Dependent[] }>("registry.dependents", params).catch(() => undefined);
    if (this.doomed === kid && this.invited === invited) this.affected = list?.dependents ?? [];
  }

  private async revokeKey(me: Identity, key: SecondaryKey) {
    const own = key.kid === me.jwk.kid;
    // A revocation pauses the key's webhooks. Removing them only tidies up, and must not prevent it.
    if (own && choices().push) await disablePush().catch(() => undefined);
    await revoke(me, key.kid, own ? "signed out" : "revoked in the console", this.invited);
    this.doomed = "";
    this.keys.reload();
    if (!own) await removeWebhooks().catch(() => undefined);
  }

  private async copy(url: string) {
    await navigator.clipboard.writeText(url);
    this.copied = true;
  }

  private setAddress(event: Event) {
    const input = event.target as HTMLInputElement;
    if (input.reportValidity()) [this.address, this.copied] = [input.value.replace(/\/*(#.*)?$/, ""), false];
  }

  private newLink({ path, key }: { path: string; key: SecondaryKey }) {
    const url = this.address + path;
    return card("Open this link on the other device", html`<div class="enrolment">
      ${qrCode(url, "QR code of the sign-in link")}
      <div class="stack">
        <p>The link works once. Until then, anyone who has it can act as you.</p>
        <label>Address of this node on that device <input type="url" class="mono" required pattern="https?://.+" maxlength="200" .value=${this.address} @change=${this.setAddress} /></label>
        <label>Sign-in link <input class="mono" readonly .value=${url} @focus=${(event: Event) => (event.target as HTMLInputElement).select()} /></label>
        <div class="actions"><button @click=${() => this.run(() => this.copy(url))}>${this.copied ? "Copied" : "Copy link"}</button></div>
        ${isLoopback(url) ? notice("warn", "This address works only on this computer", "For a phone, give the node an HTTPS address, and enter it above.") : nothing}
      </div>
    </div>`, html`<span class="muted">${timeLeft(key.expires_ms)}</span>`);
  }

  private guests(me: Identity, { kid }: SecondaryKey) {
    if (!this.affected.some((d) => ["device", "key"].includes(d.kind) && d.principal !== me.id)) return nothing;
    const toggle = () => this.askFirst(me, kid, this.invited ? undefined : "keep");
    return html`<label class="choice"><input type="checkbox" .checked=${!this.invited} @change=${toggle} />
      It may be stolen: also revoke the keys of the people whom it added</label>`;
  }

  private row(me: Identity, key: SecondaryKey, all: SecondaryKey[]) {
    const own = key.kid === me.jwk.kid;
    const [verb, doomed] = [own ? "Sign out" : "Revoke", this.doomed === key.kid];
    const back = wayBack(me, all);
    const invited = back?.lost.includes(key) ? "keep" : undefined;
    const click = () => (doomed ? this.run(() => this.revokeKey(me, key)) : this.askFirst(me, key.kid, invited));
    const lost = back?.lost.includes(key) ? badge("From before the recovery", "warn") : nothing;
    const last = own && back && !back.safe ? " You have no other device, and no recovery code." : nothing;
    const label = doomed ? `Yes, ${verb.toLowerCase()}` : verb;
    return html`<li>
      ${icon(icons[key.role])}
      <div>
        <div class="row"><strong>${text(nameOf(key))}</strong>${own ? badge("This device", "accent") : lost}</div>
        <div class="muted">${details(key, all)}</div>
        ${doomed && key.role === "device" ? html`<div role="status">Its key stops working for good.${last}${this.affected.map(consequence)}</div>` : nothing}
        ${doomed && !own ? this.guests(me, key) : nothing}
      </div>
      <div class="actions">
        <button class=${doomed ? "small danger" : "small"} aria-label="${label}: ${plain(nameOf(key))}" ?disabled=${this.busy} @click=${click}>${label}</button>
        ${doomed ? html`<button class="small quiet" @click=${() => (this.doomed = "")}>Cancel</button>` : nothing}
      </div>
    </li>`;
  }

  private lists(me: Identity, all: SecondaryKey[]) {
    const list = (role: SecondaryKey["role"]) => {
      const keys = all.filter((key) => key.role === role);
      return keys.length > 0 ? html`<ul class="key-list">${keys.map((key) => this.row(me, key, all))}</ul>` : undefined;
    };
    const links = list("invitation");
    const noClients = html`<p class="muted">None yet. Add <code>${home}/mcp</code> to an MCP client, and it will send you here for your consent.</p>`;
    return html`${card("Browsers", list("device"))}${card("MCP clients", list("delegation") ?? noClients)}${links ? card("Unused links and codes", links) : nothing}`;
  }

  override render() {
    const me = current();
    if (!me) return nothing;
    const add = html`<button class="primary" ?disabled=${this.busy || !!this.link} @click=${() => this.run(() => this.add(me))}>${icon("plus")}Add a device</button>`;
    const scopes = this.scopes(me);
    const passOn = html`<label class="choice"><input type="checkbox" .checked=${this.passOn} @change=${() => (this.passOn = !this.passOn)} />
      A new device may also ${powersOf(scopes)}</label>`;
    const actions = html`${scopes.length > 0 ? passOn : nothing}${add}`;
    return html`${pageHeader("Devices", html`Each of these signs as ${text(me.name)}. Together they have one vote.`, actions)}
    ${this.failure()}${this.link ? this.newLink(this.link) : nothing}
    ${this.keys.render((all) => this.lists(me, all))}
    <dd-sso-session></dd-sso-session><dd-move></dd-move><dd-recovery></dd-recovery><dd-passkeys></dd-passkeys>
    ${publicKey(me)}<dd-notifications></dd-notifications>
    ${scopes.includes("people") ? html`<p class="muted">Manage others under <a href="#/people">People</a>,
      and tell them of requests in <a href="#/chat">Slack or Mattermost</a>.</p>` : nothing}
    ${scopes.includes("upgrade") ? html`<dd-upgrade></dd-upgrade>` : nothing}`;
  }
}
