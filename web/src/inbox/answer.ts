import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import type { Decision } from "../decisions/decision.js";
import type { Ask } from "../decisions/wire.js";
import { act } from "../identity/index.js";
import { shortcuts } from "../keyboard.js";
import { Component } from "../ui/component.js";
import { errorNotice, notice } from "../ui/layout.js";
import { Settle } from "../ui/settle.js";
import { formOf, type Choice } from "./forms.js";

/** What the buttons would sign, apart from the person's input. */
const meaningOf = (asks: Ask[]) => JSON.stringify(asks.map(({ kind, subject, context }) => [kind, subject, context?.winner, context?.outcome_hash, context?.previous, context?.own_arguments]));

/** The buttons that answer the requests about one subject. It fires "answered" once the cluster has the answer. */
@customElement("dd-answer")
export class Answer extends Component {
  @property({ attribute: false }) asks: Ask[] = [];
  @property({ attribute: false }) decision: Decision | undefined;
  @property() document = "";
  @state() private sending = false;
  @state() private sent = "";
  /** The inbox lags behind an answer, so the answered request stays disabled until it changes. */
  @state() private answered = false;
  @state() private error: unknown;
  private settle = new Settle(this);

  constructor() {
    super();
    shortcuts(this, (key) => {
      const choice = this.forms().flatMap((form) => form.choices).find((c) => c.key === key);
      return choice && (() => void this.choose(choice));
    });
  }

  private forms() {
    return this.asks.toSorted((a, b) => Number(a.kind === "agora.veto") - Number(b.kind === "agora.veto")).map((ask) => ({ kind: ask.kind, ...formOf(ask, this) }));
  }

  override willUpdate(changed: PropertyValues<this>) {
    if (changed.has("asks") && this.settle.watch(meaningOf(this.asks))) this.answered = false;
  }

  private get enabled() {
    return this.settle.armed && !this.sending && !this.answered;
  }

  private async choose(choice: Choice) {
    const form = this.querySelector("form");
    if (!this.enabled || !form?.reportValidity()) return;
    const data = new FormData(form);
    const read = (name: string) => ((data.get(name) as string | null)?.trim() ? (data.get(name) as string) : undefined);
    if (choice.needs && !read(choice.needs[0])) {
      this.error = new Error(choice.needs[1]);
      form.querySelector<HTMLElement>(`[name=${choice.needs[0]}]`)?.focus();
      return;
    }
    const { meaning } = this.settle;
    [this.sending, this.error] = [true, undefined];
    try {
      await act(...choice.action(read));
      [this.sent, this.answered] = [choice.label, meaning === this.settle.meaning];
      form.reset();
      this.dispatchEvent(new CustomEvent("answered", { bubbles: true }));
    } catch (error) {
      this.error = error;
    }
    this.sending = false;
  }

  override render() {
    const forms = this.forms();
    // Without buttons there is no bar, and once the decision has ended, its result says more than a receipt.
    if (forms.length === 0) return this.decision?.ended && !this.error ? nothing : this.renderProgress();
    return html`<form class="answer card" aria-label="Your answer" @submit=${(event: Event) => event.preventDefault()} @keydown=${this.leaveField}>
      ${this.renderProgress()}
      ${repeat(forms, (form) => form.kind, (form) => form.fields)}
      <div class="answer-row">
        <input name="reason" aria-label="Reason" placeholder="Reason (optional)" autocomplete="off" maxlength="1024" ?hidden=${!forms.some((form) => form.reason)} />
        <div class="actions">
          ${forms.flatMap((form) => form.choices).map((choice) => this.renderChoice(choice))}
        </div>
      </div>
    </form>`;
  }

  private renderProgress() {
    if (this.sending) return notice("neutral", "Sending…");
    if (this.error) return errorNotice(this.error);
    return this.sent ? notice("neutral", `Your answer is recorded: ${this.sent}`) : nothing;
  }

  private leaveField(event: KeyboardEvent) {
    if (event.key === "Escape" && event.target instanceof HTMLElement) event.target.blur();
  }

  private renderChoice(choice: Choice) {
    // A new button for a new meaning: the old one's focus must not carry over.
    return keyed(this.settle.meaning, html`<button type="button" class=${choice.style ?? ""} aria-keyshortcuts=${choice.key ?? nothing} ?disabled=${!this.enabled} @click=${() => this.choose(choice)}>
      ${choice.label}${choice.key ? html`<kbd aria-hidden="true">${choice.key}</kbd>` : nothing}
    </button>`);
  }
}
