import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { download } from "../ui/files.js";
import { count } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { Actions } from "./actions.js";
import { callWith } from "./api.js";
import { checkLog, type Checked } from "./chain.js";
import type { Context } from "./context.js";

/** Offers the viewer's log as a file, and checks it in the browser. */
@customElement("dd-room-log")
export class Log extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private checked?: Checked;
  /** A log that has not passed its check. It is evidence, so the download has these bytes. */
  private refused?: string;
  private actions = new Actions(this);

  private fetchLog = () => callWith("/v1/log", { token: this.context.seat.token }, (response) => response.text());

  private save = () => void this.actions.run("save", async () => download(`room-${this.context.seat.room}.jsonl`, this.refused ?? (await this.fetchLog())));

  private verify = () => void this.actions.run("verify", async () => {
    const { seat, state } = this.context;
    const seen = Object.values(state.events ?? {}).reduce((most, { seq }) => Math.max(most, seq), 0);
    this.checked = undefined;
    this.refused = await this.fetchLog();
    this.checked = await checkLog(this.refused, { ...seat, seen });
    this.refused = undefined;
  });

  override render() {
    const { checked } = this;
    return html`<div class="stack">
      <p>The log is a signed record of every step, without the others' private answers.</p>
      ${checked ? notice("good", "The log is verified", html`This browser checked the chain of ${count(checked.entries, "entry", "entries")}, and ${count(checked.signatures, "signature")}.
        The last hash is the same for every member: <code class="head-hash">${checked.head}</code>`) : nothing}
      ${this.actions.error("verify")}${this.actions.error("save")}
      <div class="actions"><button ?disabled=${this.actions.busy("save")} @click=${this.save}>Download the log</button>
        ${isSecureContext ? html`<button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>` : nothing}</div>
    </div>`;
  }
}
