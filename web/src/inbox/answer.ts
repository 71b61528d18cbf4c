import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import type { Decision } from "../decisions/decision.js";
import type { Ask } from "../decisions/wire.js";
import { shortcuts } from "../keyboard.js";
import { chosenScopes, offerFields, wholeOffer } from "../standing/offer.js";
import { allowAndApprove, spansOf, type StandingApproval } from "../standing/standing.js";
import { Component } from "../ui/component.js";
import { errorNotice, notice } from "../ui/layout.js";
import { Settle } from "../ui/settle.js";
import { callOffForm, emergencyForm, formOf, type Choice } from "./forms.js";
import { sendAnswer } from "./seen.js";

/** What the buttons would sign, apart from the person's input. */
const meaningOf = (asks: Ask[]) => JSON.stringify(asks.map(({ kind, subject, context }) => [kind, subject, context?.winner, context?.outcome_hash, context?.previous, context?.own_arguments, context?.record]));

/** The buttons that answer the requests about one subject. It fires "answered" once the cluster has the answer. */
@customElement("dd-answer")
export class Answer extends Component {
  @property({ attribute: false }) asks: Ask[] = [];
  @property({ attribute: false }) decision: Decision | undefined;
  @property() document = "";
  /** The standing approval that the requester of a tool call offers. */
  @property({ attribute: false }) offer: StandingApproval | undefined;
  /** The person is looking at the offer's scope. */
  @state() private widening = false;
  @state() private extent = wholeOffer;
  @state() private sending = false;
  @state() private sent = "";
  /** The inbox lags behind an answer, so the answered request stays disabled until it changes. */
  @state() private answered = false;
  /** The answer has gone out without the hashes of its call. */
  @state() private unnamed = false;
  @state() private error: unknown;
  private settle = new Settle(this);

  constructor() {
    super();
    shortcuts(this, (key) => {
      if (this.widening) return key === "Escape" && !this.sending ? () => this.widen(false) : undefined;
      const choice = this.forms().flatMap((form) => form.choices).find((c) => c.key === key);
      return choice && (() => void this.choose(choice));
    });
  }

  private forms() {
    const asked = this.asks.toSorted((a, b) => Number(a.kind === "agora.veto") - Number(b.kind === "agora.veto")).map((ask) => ({ kind: ask.kind, ...formOf(ask, this) }));
    const unasked = Object.entries({ emergency: emergencyForm(this), callOff: callOffForm(this, this.asks) });
    return [...asked, ...unasked.flatMap(([kind, form]) => (form ? [{ kind, ...form }] : []))];
  }

  override willUpdate(changed: PropertyValues<this>) {
    const before = changed.get("asks");
    if (before && meaningOf(before) !== meaningOf(this.asks)) [this.answered, this.widening] = [false, false];
    if (!this.offer) this.widening = false;
    this.settle.watch(meaningOf(this.asks) + JSON.stringify([this.widening, this.offer?.scopes, this.offer?.narrower, this.offer?.run, this.decision?.proposal]));
  }

  /** The focus goes to the scope, so that a second Enter confirms nothing. */
  private widen(open: boolean) {
    [this.widening, this.extent, this.error] = [open, wholeOffer, undefined];
    void this.updateComplete.then(() => this.querySelector<HTMLElement>(open ? ".offer" : "form")?.focus());
  }

  private allows(choice: Choice) {
    return this.settle.armed && !this.sending && (!this.answered || choice.afterAnswer === true);
  }

  /** With an offer, the choice also accepts that. */
  private async choose(choice: Choice, offer?: StandingApproval) {
    const form = this.querySelector("form");
    if (!this.allows(choice) || !form?.reportValidity()) return;
    const data = new FormData(form);
    const read = (name: string) => ((data.get(name) as string | null)?.trim() ? (data.get(name) as string) : undefined);
    const [field, complaint] = Object.entries(choice.needs ?? {}).find(([name]) => !read(name)) ?? [];
    if (field) {
      this.error = new Error(complaint);
      form.querySelector<HTMLElement>(`[name=${field}]`)?.focus();
      return;
    }
    const span = offer && spansOf(offer).find(({ label }) => label === read("span"));
    if (offer && !(span && choice.approves?.(read))) {
      this.error = new Error(span ? "Choose the answer “allow” first." : "Choose for how long.");
      return;
    }
    if (offer?.scopes.length === 0) {
      this.error = new Error("Choose at least one scope, or cancel and approve only this call.");
      return;
    }
    const meaning = meaningOf(this.asks);
    [this.sending, this.error, this.unnamed] = [true, undefined, false];
    try {
      const [shown, approves, action] = [this.decision, choice.approves?.(read) ?? false, await choice.action(read)];
      const { passkey } = choice;
      const send = () => sendAnswer(action, { shown, approves, passkey, warn: () => (this.unnamed = true) });
      await (offer && span ? allowAndApprove(offer, span, send) : send());
      [this.sent, this.answered] = [offer ? `${choice.label}, and allow calls like this` : choice.label, meaning === meaningOf(this.asks)];
      form.reset();
      this.dispatchEvent(new CustomEvent("answered", { bubbles: true }));
    } catch (error) {
      this.error = error;
    }
    [this.sending, this.widening] = [false, false];
  }

  override render() {
    const forms = this.forms();
    const choices = forms.flatMap((form) => form.choices);
    // Without buttons or a hint there is no bar, and once the decision has ended, its result says more than a receipt.
    const empty = choices.length === 0 && !forms.some((form) => form.fields);
    if (empty) return this.decision?.ended && !this.error && !this.unnamed ? nothing : this.renderProgress();
    const yes = choices.find((choice) => choice.approves);
    const shown = yes && this.widening ? this.offer : undefined;
    return html`<form class="answer card" aria-label="Your answer" tabindex="-1" @submit=${(event: Event) => event.preventDefault()} @keydown=${this.leaveField}>
      ${this.renderProgress()}
      ${shown ? keyed(this.settle.meaning, offerFields(shown, this.decision?.toolCall, this.extent, (to) => (this.extent = to))) : nothing}
      ${repeat(forms, (form) => form.kind, (form) => form.fields)}
      <div class="answer-row">
        <input name="reason" aria-label="Reason" placeholder=${yes?.needs?.reason ? "Reason (needed to approve)" : "Reason (optional)"} autocomplete="off" maxlength="1024" ?hidden=${!forms.some((form) => form.reason)} />
        <div class="actions">
          ${yes && shown ? this.renderConfirmation(yes, shown) : choices.map((choice) => this.renderChoice(choice))}
          ${yes && this.offer && !shown ? html`<button type="button" ?disabled=${!this.allows(yes)} @click=${() => this.widen(true)}>Allow calls like this…</button>` : nothing}
        </div>
      </div>
    </form>`;
  }

  private renderConfirmation(yes: Choice, offer: StandingApproval) {
    return keyed(this.settle.meaning, html`<button type="button" class="primary" ?disabled=${!this.allows(yes)} @click=${() => this.choose(yes, { ...offer, scopes: chosenScopes(offer, this.extent) })}>Approve and allow</button>
      <button type="button" ?disabled=${this.sending} @click=${() => this.widen(false)}>Cancel</button>`);
  }

  private renderProgress() {
    const why = "The node says that the cluster is below state-machine version 4. Your answer counts for whatever this decision is about.";
    return html`${this.renderReceipt()}${this.unnamed ? notice("warn", "Your answer names no call", why) : nothing}`;
  }

  private renderReceipt() {
    if (this.sending) return notice("neutral", "Sending…");
    if (this.error) return errorNotice(this.error);
    return this.sent ? notice("neutral", `Your answer is recorded: ${this.sent}`) : nothing;
  }

  private leaveField(event: KeyboardEvent) {
    if (event.key === "Escape" && event.target instanceof HTMLElement) event.target.blur();
  }

  private renderChoice(choice: Choice) {
    // A new button for a new meaning: the old one's focus must not carry over.
    return keyed(this.settle.meaning, html`<button type="button" class=${choice.style ?? ""} aria-keyshortcuts=${choice.key ?? nothing} ?disabled=${!this.allows(choice)} @click=${() => this.choose(choice)}>
      ${choice.label}${choice.key ? html`<kbd aria-hidden="true">${choice.key}</kbd>` : nothing}
    </button>`);
  }
}
