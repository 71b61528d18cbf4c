import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import type * as api from "../api/generated.js";
import { query } from "../api/index.js";
import { act } from "../identity/index.js";
import { card, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { FormPage } from "./enrol.js";

/** The state-machine version in force, and the latest one that all voters support. */
async function clusterVersion(): Promise<{ now: number; latest: number }> {
  const { fsm_version: now, members } = await query<api.Filled<api.MembershipMembersResult>>("membership.members");
  return { now, latest: Math.min(...members.filter((node) => node.role === "voter").map((node) => node.speaks ?? 1)) };
}

/** The scope upgrade: offers the latest version that the one voter supports. */
@customElement("dd-upgrade")
export class Upgrade extends FormPage {
  @state() private waits = false;
  private versions = new Loader(this, clusterVersion);

  private async upgrade(version: number) {
    this.waits = !(await act<api.MembershipUpgradeResult>("membership.upgrade", { version })).result.done;
    this.versions.reload();
  }

  override render() {
    return card("Version", this.versions.render(({ now, latest }) => html`<div class="stack">
      <p>The cluster follows the rules of version ${now}. ${latest > now ? "An upgrade cannot be undone." : "This program has no later ones."}</p>
      ${this.waits ? notice("warn", "The upgrade waits for other operators") : nothing}${this.failure()}
      ${latest > now ? html`<div class="actions">
        <button ?disabled=${this.busy} @click=${() => this.run(() => this.upgrade(latest))}>Upgrade to version ${latest}</button>
      </div>` : nothing}
    </div>`));
  }
}
