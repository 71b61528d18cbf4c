import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";
import { Component } from "../ui/component.js";
import { count } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { Actions } from "./actions.js";
import { maxGoal } from "./draft.js";

const example = "Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket.";

const outcome = (unused: string[]) => unused.length === 0
  ? notice("accent", "The form is filled in", "Check it: a sentence can be misread.")
  : notice("warn", "The form is filled in, without these words", html`
    <ul class="bullets" aria-label="Not used">${unused.map((words) => html`<li>${text(words)}</li>`)}</ul>
    Enter what matters below, and check the rest.`);

/** The shortcut that fills in a new room's form from a sentence, and says what it did not use. */
@customElement("dd-room-sentence")
export class Sentence extends Component {
  @property({ attribute: false }) fillIn!: (sentence: string) => Promise<void>;
  /** Undefined until a sentence has been read. */
  @property({ attribute: false }) unused?: string[];
  @property({ attribute: false }) examples: string[] = [];
  @state() private typed = "";
  private actions = new Actions(this);

  override render() {
    const excess = [...this.typed.trim()].length - maxGoal;
    const busy = this.actions.busy("fill");
    const offer = (words: string) => html`<button type="button" class="small example"
      @click=${() => (this.typed = words)}>${text(words)}</button>`;
    return html`<details class="inset"><summary>Shortcut: say it in a sentence</summary>
      <form class="stack tight" @submit=${this.actions.submit("fill", () => this.fillIn(this.typed.trim()))}>
        <label>What do you want to do together?
          <textarea required rows="3" placeholder=${example} .value=${live(this.typed)}
            @input=${(event: Event) => (this.typed = (event.target as HTMLTextAreaElement).value)}></textarea>
          <small>It replaces what is in the form.</small></label>
        ${excess > 0 ? notice("warn", `This is ${count(excess, "character")} too long`, "Shorten it.") : nothing}
        ${this.typed ? nothing : this.examples.map(offer)}
        ${this.actions.error("fill")}
        <div class="actions"><button ?disabled=${excess > 0 || busy}>Fill in the form</button></div>
        ${this.unused && !busy ? outcome(this.unused) : nothing}
      </form></details>`;
  }
}
