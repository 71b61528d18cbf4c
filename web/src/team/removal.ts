// Revokes a person, an agent or one key, after showing what ends with it.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import type * as api from "../api/generated.js";
import { query } from "../api/index.js";
import { act } from "../identity/index.js";
import { FormPage } from "../pages/enrol.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { Settle } from "../ui/settle.js";
import { text } from "../ui/text.js";
import { preview, type Defect } from "./defects.js";
import { describeDevice, furtherDevices, noDeviceLeft } from "./devices.js";
import { fetchKeys, type Directory } from "./directory.js";
import { peopleLinks, personLink, recordLink } from "./wording.js";

type Dependent = api.Filled<api.RegistryDependentsResult>["dependents"][number];

/** A principal, or with `kid` one of its keys. */
export interface Target {
  id: string;
  kid?: string;
  name: string;
}

const revocation = ({ id, kid }: Target, invited: Invited | undefined) =>
  ({ id, kid, reason: "revoked in the console", invited });

/** What becomes of the devices that others have enrolled through the target's links. */
type Invited = "keep" | "revoke";

/** What revoking one key does to its owner's devices. */
async function fetchDevices(directory: Directory, { id, kid }: Target, ended: string[]) {
  const all = kid ? await fetchKeys(id) : [];
  const devices = all.filter((key) => key.role === "device");
  const ending = devices.filter((key) => ended.includes(key.kid));
  return {
    all,
    chosen: ending.find((key) => key.kid === kid),
    further: ending.filter((key) => key.kid !== kid),
    noneLeft: ending.length > 0 && ending.length === devices.length && !directory.get(id)?.jwk,
  };
}

type Devices = Awaited<ReturnType<typeof fetchDevices>>;

async function fetchConsequences(directory: Directory, target: Target, invited: Invited | undefined) {
  const { id, kid } = target;
  const params = { id, kid, invited, signer: directory.me.jwk.kid };
  const list = await query<api.Filled<api.RegistryDependentsResult>>("registry.dependents", params);
  const agents = list.dependents.filter((one) => one.kind === "agent").map((one) => one.id);
  const isGuest = ({ kind, principal }: Dependent) =>
    (kind === "device" || kind === "key") && ![id, ...agents].includes(principal);
  const ending = list.dependents.filter((one) => one.effect !== "kept" && one.id !== kid);
  const ended = [kid ?? id, ...ending.map((one) => one.id)];
  const [devices, losses] = await Promise.all([
    fetchDevices(directory, target, ended),
    preview("registry.revoke", revocation(target, invited)),
  ]);
  return {
    invited,
    devices,
    dependents: ending.filter((one) => !isGuest(one) && !devices.further.some((key) => key.kid === one.id)),
    guests: [...new Set(list.dependents.filter(isGuest).map((one) => one.principal))],
    losses,
  };
}

const nouns: Record<string, string> = { delegation: "MCP client", invitation: "unused link", spare: "spare key" };

@customElement("dd-removal")
export class Removal extends FormPage {
  @property({ attribute: false }) directory!: Directory;
  @property({ attribute: false }) target!: Target;
  @state() private invited: Invited | undefined;
  private consequences = new Loader(this, () => fetchConsequences(this.directory, this.target, this.invited));
  private settle = new Settle(this);

  override willUpdate() {
    if (this.consequences.value) this.settle.watch(this.consequences.value.invited ?? "default");
  }

  override firstUpdated() {
    this.querySelector("section")?.focus();
  }

  private close() {
    this.dispatchEvent(new CustomEvent("closed"));
  }

  private async confirm() {
    await act("registry.revoke", revocation(this.target, this.invited));
    this.close();
  }

  private dependent({ kind, id, name, principal, effect }: Dependent) {
    if (kind === "agent") return html`<li>The agent ${personLink(this.directory, id)} is revoked.</li>`;
    if (kind === "request") {
      return html`<li>The waiting request “${text(name ?? "")}” of ${personLink(this.directory, principal)} is withdrawn.</li>`;
    }
    if (kind === "standing") {
      return html`<li>The standing approval of ${personLink(this.directory, principal)} for ${text(name ?? "")} ends.</li>`;
    }
    const owner = principal === this.target.id ? nothing : html` of ${personLink(this.directory, principal)}`;
    const fate = effect === "paused" ? "is paused" : "stops working";
    return html`<li>The ${nouns[kind] ?? kind} ${name ? html`“${text(name)}”` : nothing}${owner} ${fate}.</li>`;
  }

  private loss({ domain, dead = [], unmet, requesters, frozen }: Defect) {
    const requests = requesters
      ? html`Requests of ${peopleLinks(this.directory, requesters)} could no longer be approved. `
      : "Its rule could be met as before. ";
    const remedy = "A new sign-in link or passkey does not bring a pin back: pin the new one under Rules. ";
    const body = [
      dead.length > 0 ? html`It pins ${peopleLinks(this.directory, dead)}, who could no longer sign there. ` : nothing,
      dead.length > 0 && this.target.kid ? remedy : nothing,
      unmet ? "Too few would be left to approve a request. " : requests,
      frozen
        ? "Too few would be left to change it. Change it first: afterwards that can take a reset, and 7 days."
        : "It could be changed as before.",
    ];
    return notice(unmet || frozen ? "bad" : "warn", html`The record ${recordLink(domain)}`, body);
  }

  /** One who leaves keeps those whom they have invited signed in, and a key that may be stolen does not. */
  private guests(ids: string[]) {
    const ends = (this.invited ?? (this.target.kid ? "revoke" : "keep")) === "revoke";
    const toggle = () => {
      this.invited = ends ? "keep" : "revoke";
      this.consequences.reload();
    };
    const people = peopleLinks(this.directory, ids);
    const title = ends ? html`Devices of ${people} stop working too` : html`Devices of ${people} keep working`;
    return notice(ends ? "warn" : "neutral", title, html`They were invited or registered by ${text(this.target.name)}.
      <label class="choice">
        <input type="checkbox" .checked=${ends} @change=${toggle} />Somebody may have misused it: end those devices too
      </label>`);
  }

  private itself({ chosen, all }: Devices) {
    const { id, kid } = this.target;
    if (chosen) return html`The device ${describeDevice(chosen, all)}, stops working.`;
    return kid ? "This key stops working." : html`${text(id)} can sign nothing more, and the id is never free again.`;
  }

  override render() {
    const { id, kid, name } = this.target;
    const further = this.consequences.value?.devices.further.length ?? 0;
    const verb = !kid && this.directory.get(id)?.kind === "human" ? "Remove" : "Revoke";
    const details = this.consequences.render(({ dependents, devices, guests, losses }) => html`
      <ul aria-label="What ends">
        <li>${this.itself(devices)}</li>
        ${dependents.map((one) => this.dependent(one))}
      </ul>
      ${furtherDevices(id, devices.further, devices.all)}${devices.noneLeft ? noDeviceLeft(id) : nothing}
      ${guests.length > 0 ? this.guests(guests) : nothing}${losses.defects.map((loss) => this.loss(loss))}
      ${losses.failure ? notice("warn", "No preview", text(losses.failure)) : nothing}`);
    const ready = !this.busy && this.settle.armed && this.consequences.value?.invited === this.invited;
    return html`<section class="card removal" tabindex="-1" aria-label="${verb} ${name}">
      <header><h2>${verb} ${text(name)}?</h2><span class="muted">This cannot be undone.</span></header>
      <div class="card-body">${details}${this.failure()}
        <div class="actions">
          <button class="danger" ?disabled=${!ready} @click=${() => this.run(() => this.confirm())}>
            Yes, ${verb.toLowerCase()}${further > 0 ? ` ${further + 1} devices` : nothing}
          </button>
          <button class="quiet" @click=${this.close}>Cancel</button>
        </div>
      </div>
    </section>`;
  }
}
