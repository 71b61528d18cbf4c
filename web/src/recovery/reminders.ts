import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { isAddress, localhostTwin } from "../identity/address.js";
import { keysOf, principalOf } from "../identity/devices.js";
import type { Identity } from "../identity/index.js";
import { decline, isOffered, persist, type Offer } from "../identity/offers.js";
import { listPasskeys } from "../identity/passkeys.js";
import { watchKeys } from "../identity/watch.js";
import { ifPermitted, needsPasskey } from "../team/directory.js";
import { Component } from "../ui/component.js";
import { icon } from "../ui/icons.js";
import type { Tone } from "../ui/layout.js";
import { wayBack } from "./way-back.js";

interface Due {
  /** This browser has the person's only key, so they need a recovery code. */
  spare?: boolean;
  revoke?: boolean;
  passkey?: boolean;
}

async function due(me: Identity): Promise<Due> {
  const [person, keys] = await Promise.all([principalOf(me), keysOf(me)]);
  const back = wayBack(me, keys);
  if (!back) return {};
  const { own, safe, lost } = back;
  // A primary key alone shows nothing, because a local node deletes its file. One that has made this device's link does.
  const hasKeyFile = own.issuer === person.jwk?.kid || (own.origin !== undefined && own.origin === person.origin);
  const mayAdd = person.kind === "human" && (!isAddress() || localhostTwin() !== undefined);
  const lacksPasskey = mayAdd && isOffered("passkey", me) && (await listPasskeys(me.id)).length === 0;
  return {
    spare: !safe && !hasKeyFile,
    revoke: lost.length > 0 && isOffered("revoke", me),
    passkey: lacksPasskey && (await ifPermitted(needsPasskey(me.id))) === true,
  };
}

const reminder = (tone: Tone, title: string, about: string, actions: unknown) =>
  html`<div class="notice reminder ${tone}">
    ${icon(tone === "warn" ? "alert" : "key")}
    <div><p><strong>${title}</strong> ${about}</p><div class="actions">${actions}</div></div>
  </div>`;

const link = (path: string, label: string) => html`<a class="button small" href="#${path}">${label}</a>`;

/** What the person should do about their keys, above the inbox. */
@customElement("dd-reminders")
export class Reminders extends Component {
  @state() private kept = true;
  private due = watchKeys(this, async (me) => {
    const found = await due(me);
    if (found.spare && !this.due.value?.spare) void persist().then((kept) => (this.kept = kept));
    return found;
  });

  private dismissal(offer: Offer, label: string) {
    const dismiss = () => {
      decline(offer);
      this.due.reload();
    };
    return html`<button class="small" @click=${dismiss}>${label}</button>`;
  }

  private spare() {
    const risk = this.kept ? "Clearing its data deletes your key." : "It has not promised to keep your key, and may erase it.";
    return reminder("warn", "Only this browser is signed in as you.", risk, link("/devices/recovery", "Get a recovery code"));
  }

  private revoke() {
    return reminder("warn", "Your lost browser's key is still valid.", "Revoke it if anybody else could have it.",
      [link("/devices", "Revoke the lost browser"), this.dismissal("revoke", "Keep it")]);
  }

  private passkey() {
    return reminder("neutral", "You need a passkey to approve.", "It confirms an approval with your fingerprint, face or PIN.",
      [link("/devices/passkeys", "Set up a passkey"), this.dismissal("passkey", "Not now")]);
  }

  override render() {
    const { spare, revoke, passkey } = this.due.value ?? {};
    this.hidden = !spare && !revoke && !passkey;
    return [spare ? this.spare() : nothing, revoke ? this.revoke() : nothing, passkey ? this.passkey() : nothing];
  }
}
