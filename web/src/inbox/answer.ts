import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import type { Decision } from "../decisions/decision.js";
import { fetchMoves, type Allowed } from "../decisions/moves.js";
import type { Ask } from "../decisions/wire.js";
import { shortcuts } from "../keyboard.js";
import { chosenScopes, offerFields, wholeOffer } from "../standing/offer.js";
import { allowAndApprove, spansOf, type StandingApproval } from "../standing/standing.js";
import { Component } from "../ui/component.js";
import { errorNotice, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { Settle } from "../ui/settle.js";
import { text } from "../ui/text.js";
import type { Choice } from "./form.js";
import { formsOf, type PlacedForm } from "./forms.js";
import { sendAnswer } from "./seen.js";

/** What a form's buttons would sign, apart from the person's input. */
const meaningOf = ({ id, about, choices }: PlacedForm) => JSON.stringify([id, about, choices.map(({ label }) => label)]);

function reasonPrompt(choices: Choice[]) {
  const needing = choices.filter((choice) => choice.needs?.reason);
  if (needing.length === choices.length) return "Reason";
  return needing.some((choice) => choice.approves) ? "Reason (needed to approve)" : "Reason (optional)";
}

/** The buttons for what the person may do about one subject. It fires "answered" once the cluster has the action. */
@customElement("dd-answer")
export class Answer extends Component {
  @property({ attribute: false }) asks: Ask[] = [];
  @property({ attribute: false }) decision: Decision | undefined;
  /** The moves in the decision. Without a decision, it loads those for its request. */
  @property({ attribute: false }) allowed: Allowed | undefined;
  @property() document = "";
  /** The standing approval that the requester of a tool call offers. */
  @property({ attribute: false }) offer: StandingApproval | undefined;
  /** The person is looking at the offer's scope. */
  @state() private widening = false;
  @state() private extent = wholeOffer;
  @state() private sending = false;
  @state() private sent: { label: string; status: string | undefined } | undefined;
  /** The meaning of the form that was sent. The moves lag behind an action, so it stays disabled until it changes. */
  @state() private answered: string | undefined;
  /** The id of the form that the person has opened. It is shown alone. */
  @state() private opened: string | undefined;
  @state() private showsMore = false;
  @state() private error: unknown;
  private settle = new Settle(this);
  private forRequest = new Loader(this, async () => {
    const [ask] = this.decision ? [] : this.asks;
    return ask && fetchMoves(ask);
  });
  /** The forms that are shown, and those that a button opens. */
  private forms: PlacedForm[] = [];
  private closed: PlacedForm[] = [];
  /** A button that was offered keeps its place when it comes to mislead, so that no other moves under a finger. */
  private offered = new Set<string>();

  constructor() {
    super();
    shortcuts(this, (key) => {
      if (this.widening) return key === "Escape" && !this.sending ? () => this.widen(false) : undefined;
      const choice = this.choices.find((c) => c.key === key);
      return choice && (() => void this.choose(choice));
    });
  }

  private get choices() {
    return this.forms.flatMap((form) => form.choices);
  }

  private get moves(): Allowed {
    return this.allowed ?? this.forRequest.value ?? { moves: [] };
  }

  override willUpdate(changed: PropertyValues<this>) {
    const asked = changed.get("asks");
    if (!this.decision && asked && JSON.stringify(asked) !== JSON.stringify(this.asks)) this.forRequest.reload();
    const before = this.forms.map(meaningOf).join();
    this.arrange(formsOf(this.moves.moves, this));
    const meanings = this.forms.map(meaningOf);
    this.answered = meanings.find((meaning) => meaning === this.answered);
    if (!this.offer || before !== meanings.join()) this.widening = false;
    const { scopes, narrower, run } = this.offer ?? {};
    this.settle.watch(JSON.stringify([meanings, this.closed.length, this.widening, scopes, narrower, run, this.decision?.proposal]));
  }

  private arrange(all: PlacedForm[]) {
    const opened = all.find(({ id }) => id === this.opened);
    this.opened = opened?.id;
    this.forms = opened ? [opened] : all.filter((form) => !form.opener);
    this.closed = opened ? [] : all.filter((form) => form.opener);
    this.offered = new Set(this.choices.filter((c) => !c.misleads || this.offered.has(c.label)).map((c) => c.label));
  }

  private open(id: string | undefined) {
    [this.opened, this.showsMore, this.error, this.sent] = [id, false, undefined, undefined];
    void this.updateComplete.then(() => this.querySelector("form")?.focus());
  }

  /** The focus goes to the scope, so that a second Enter confirms nothing. */
  private widen(open: boolean) {
    [this.widening, this.extent, this.error] = [open, wholeOffer, undefined];
    void this.updateComplete.then(() => this.querySelector<HTMLElement>(open ? ".offer" : "form")?.focus());
  }

  private meaningWith(choice: Choice) {
    return this.forms.filter((form) => form.choices.includes(choice)).map(meaningOf)[0];
  }

  private allows(choice: Choice) {
    return this.settle.armed && !this.sending && !choice.misleads && this.meaningWith(choice) !== this.answered;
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
    const meaning = this.meaningWith(choice);
    [this.sending, this.error] = [true, undefined];
    try {
      const [shown, approves, body] = [this.decision, choice.approves?.(read) ?? false, await choice.body(read)];
      const send = () => sendAnswer(choice.move, body, { shown, approves });
      await (offer && span ? allowAndApprove(offer, span, send) : send());
      this.sent = { label: offer ? `${choice.label}, and allow calls like this` : choice.label, status: shown?.status };
      [this.answered, this.opened] = [meaning, undefined];
      form.reset();
      this.dispatchEvent(new CustomEvent("answered", { bubbles: true }));
    } catch (error) {
      this.error = error;
    }
    [this.sending, this.widening] = [false, false];
  }

  override render() {
    const { forms } = this;
    const choices = this.choices.filter(({ label }) => this.offered.has(label));
    const openers = this.closed.map(({ id, opener }) =>
      html`<button type="button" ?disabled=${this.sending} @click=${() => this.open(id)}>${opener}</button>`);
    if (choices.length + openers.length === 0 && !forms.some((form) => form.fields)) return this.renderProgress();
    const crowded = choices.length > 0 && openers.length > 0 && choices.length + openers.length > 2;
    const options = !crowded ? nothing : html`<button type="button" class="quiet" aria-expanded=${this.showsMore}
      @click=${() => (this.showsMore = !this.showsMore)}>Options</button>`;
    const reason = forms.some((form) => form.reason);
    const yes = choices.find((choice) => choice.approves);
    const shown = yes && this.widening ? this.offer : undefined;
    return html`<form class="answer card" aria-label="Your answer" tabindex="-1" @submit=${(event: Event) => event.preventDefault()} @keydown=${this.leaveField}>
      ${this.renderProgress()}
      ${shown ? keyed(this.settle.meaning, offerFields(shown, this.decision?.toolCall, this.extent, (to) => (this.extent = to))) : nothing}
      ${repeat(forms, (form) => form.id, (form) => form.fields)}
      ${crowded && this.showsMore ? html`<div class="actions">${openers}</div>` : nothing}
      <div class="answer-row">
        <input name="reason" aria-label="Reason" placeholder=${reasonPrompt(choices)} autocomplete="off" maxlength="1024" ?hidden=${!reason} />
        ${reason ? options : nothing}
        <div class="actions">
          ${yes && shown ? this.renderConfirmation(yes, shown) : choices.map((choice) => this.renderChoice(choice))}
          ${yes && this.offer && !shown ? html`<button type="button" ?disabled=${!this.allows(yes)} @click=${() => this.widen(true)}>Allow calls like this…</button>` : nothing}
          ${crowded ? nothing : openers} ${reason ? nothing : options}
          ${this.opened && !shown
            ? html`<button type="button" ?disabled=${this.sending} @click=${() => this.open(undefined)}>Cancel</button>`
            : nothing}
        </div>
      </div>
    </form>`;
  }

  private renderConfirmation(yes: Choice, offer: StandingApproval) {
    return keyed(this.settle.meaning, html`<button type="button" class="primary" ?disabled=${!this.allows(yes)} @click=${() => this.choose(yes, { ...offer, scopes: chosenScopes(offer, this.extent) })}>Approve and allow</button>
      <button type="button" ?disabled=${this.sending} @click=${() => this.widen(false)}>Cancel</button>`);
  }

  private renderProgress() {
    return this.renderReceipt() ?? this.renderObstacle();
  }

  /** Why a button that the person expects is missing. */
  private renderObstacle() {
    if (this.forRequest.error) return errorNotice(this.forRequest.error, this.forRequest.reload);
    const [blocked] = this.moves.blocked ?? [];
    if (!blocked) return nothing;
    if (blocked.code !== "passkey_required") {
      return notice("warn", "Some answers need another key", text(`The cluster says: ${blocked.message}; ${blocked.fix}.`));
    }
    // The cluster's advice for this code is to use the console.
    return notice("warn", "This needs a passkey, and you have none",
      html`<a href="#/devices/passkeys">Add one</a> for later requests. A rule that names its members must pin it first.`);
  }

  private renderReceipt() {
    if (this.sending) return notice("neutral", "Sending…");
    if (this.error) return errorNotice(this.error);
    // If the decision has moved on since, its state says more than a receipt.
    if (!this.sent || this.sent.status !== this.decision?.status) return undefined;
    return notice("neutral", `Your answer is recorded: ${this.sent.label}`);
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
