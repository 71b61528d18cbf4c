import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { downloadButton } from "../ui/files.js";
import { count } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { Actions } from "./actions.js";
import { callWith } from "./api.js";
import { checkLog, type Checked } from "./chain.js";
import type { Context } from "./context.js";

/** Fetches the viewer's log, checks it in the browser, and offers the same bytes as a file. */
@customElement("dd-room-log")
export class Log extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private log = "";
  @state() private checked?: Checked;
  private actions = new Actions(this);

  private verify = () => void this.actions.run("verify", async () => {
    const { seat, state } = this.context;
    const seen = Object.values(state.events ?? {}).reduce((most, { seq }) => Math.max(most, seq), 0);
    this.checked = undefined;
    this.log = await callWith("/v1/log", { token: seat.token }, (response) => response.text());
    this.checked = await checkLog(this.log, { ...seat, seen });
  });

  override render() {
    const { checked } = this;
    return html`<div class="stack">
      <p>Every step is a signed entry in a hash chain. Entries that you may not read appear only as hashes.</p>
      ${checked ? notice("good", "The log is verified", html`This browser checked the chain of ${count(checked.entries, "entry", "entries")}, and ${count(checked.signatures, "signature")}.
        The last hash is the same for every member: <code class="head-hash">${checked.head}</code>`) : nothing}
      ${this.actions.error("verify")}
      <div class="actions"><button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>
        ${this.log ? downloadButton("Download the log", `room-${this.context.seat.room}.jsonl`, this.log) : nothing}</div>
    </div>`;
  }
}
