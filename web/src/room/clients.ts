import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { describeSeat, disconnect } from "../identity/seat-consent.js";
import { Component } from "../ui/component.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { Actions } from "./actions.js";
import type { Seat } from "./seats.js";

/** Lets a person disconnect the MCP clients that have their seat. It is hidden while there are none. */
@customElement("dd-seat-clients")
export class SeatClients extends Component {
  @property({ attribute: false }) seat!: Seat;
  private actions = new Actions(this);
  private held = new Loader(this, () => describeSeat(this.seat));

  private disconnect = () => this.actions.run("disconnect", () => disconnect(this.seat).then(this.held.reload));

  override willUpdate() {
    this.hidden = !this.held.value?.clients;
  }

  override render() {
    const count = this.held.value?.clients;
    if (!count) return nothing;
    return notice("neutral", `${count === 1 ? "An MCP client" : `${count} MCP clients`} can act for you here`, html`
      <p>If you disconnect ${count === 1 ? "it" : "them"}, you keep your seat and your answers.</p>
      ${this.actions.error("disconnect")}
      <div class="actions">
        <button type="button" ?disabled=${this.actions.busy("disconnect")} @click=${this.disconnect}>Disconnect</button>
      </div>`);
  }
}
