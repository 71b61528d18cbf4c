// The form with which a participant changes a debate. It shows the change's effect before it can be sent.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { act, current } from "../identity/index.js";
import { Component } from "../ui/component.js";
import { names } from "../ui/format.js";
import { errorNotice, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import { Settle } from "../ui/settle.js";
import { text } from "../ui/text.js";
import { inline } from "../ui/value.js";
import { evidenceFields, evidenceOf, isMerit } from "./evidence.js";
import { factFields, factsOf, type Fact } from "./facts.js";
import { fetchPreview, previewNotice, type Change } from "./preview.js";
import { quoted } from "./round.js";
import type { Tree } from "./tree.js";
import type { Argument } from "./wire.js";

/** Each is the action deliberatic.VERB. */
export type Verb = NonNullable<Change["add"]> | "withdraw";

/** Whether the protocol offers the person a move now. */
export type May = (verb: Verb, target?: string) => boolean;

const sendLabels: Record<Verb, string> = {
  position: "Send answer",
  support: "Send support",
  challenge: "Send challenge",
  evidence: "Send evidence",
  withdraw: "Withdraw it",
};

/** Text that is not JSON stays a string, which the cluster refuses with its reason. */
function parsed(source: string | undefined): unknown {
  try {
    return source === undefined ? undefined : JSON.parse(source);
  } catch {
    return source;
  }
}

/** It fires "answered" once the cluster has the change, and "close" then or when the person cancels. */
@customElement("dd-argument-form")
export class ArgumentForm extends Component {
  @property({ attribute: false }) tree!: Tree;
  @property({ attribute: false }) may!: May;
  @property() verb: Verb = "position";
  @property({ attribute: false }) about: Argument | undefined;
  /** What the constitution asks a position to state. It is empty if facts are needed, but no request names them. */
  @property({ attribute: false }) facts: Fact[] | undefined;
  @state() private values: Record<string, string> | undefined;
  @state() private sending = false;
  @state() private error: unknown;
  /** The cluster has the addition, so only withdrawals are left to try again. */
  private added = false;
  private asked = "";
  private settle = new Settle(this);
  private preview = new Loader(this, async () => {
    const [asked, change] = [this.asked, this.values && this.change];
    return change && { asked, change, result: await fetchPreview(change) };
  });

  private read = (name: string) => this.values?.[name]?.trim() || undefined;

  private readFields() {
    this.values = Object.fromEntries(new FormData(this.querySelector("form") ?? undefined)) as Record<string, string>;
  }

  private get answer() {
    return this.tree.view.round.options ? parsed(this.read("answer")) : this.read("answer");
  }

  /** The position that has the person's answer already, perhaps in another spelling. */
  private get twin() {
    return this.answer === undefined ? undefined : (this.tree.stating(this.answer) ?? this.tree.resembling(this.answer));
  }

  /** The argument that the change is about. To repeat an answer is to support it. */
  private get target() {
    return this.about ?? (this.read("differs") === inline(this.answer) ? undefined : this.twin);
  }

  /** The person's arguments for other answers. While those stand, backing this one counts for little or nothing. */
  private get otherBacking() {
    const { tree, verb, target } = this;
    if (verb !== "position" && !(verb === "support" && target?.kind === "position")) return [];
    return tree.positions.filter((p) => p.id !== target?.id).flatMap((p) =>
      tree.backing(p).filter((a) => a.author === current()?.id).map(({ id }) => ({ id, answer: p.answer })));
  }

  private get rivals() {
    return this.otherBacking.filter(({ id }) => this.may("withdraw", id));
  }

  private get change(): Change | undefined {
    const { verb, target, answer } = this;
    const round = this.tree.view.round.id;
    if (verb === "withdraw") return target && { round, withdraw: [target.id] };
    const withdraw = this.read("keep") ? [] : this.rivals.map(({ id }) => id);
    if (this.added) return { round, withdraw };
    const common = { round, withdraw, evidence: evidenceOf(this.read) };
    if (target) return { ...common, add: verb === "position" ? "support" : verb, target: target.id };
    const facts = this.facts?.length ? factsOf(this.facts, this.read) : parsed(this.read("facts"));
    return answer === undefined ? undefined : { ...common, add: verb, answer, facts };
  }

  override firstUpdated() {
    this.readFields();
  }

  override willUpdate() {
    if (this.sending || !this.values) return;
    const { change, tree } = this;
    this.settle.watch(JSON.stringify([this.target?.id, change?.withdraw ?? []]));
    const asked = JSON.stringify([change, tree.view.arguments, tree.view.round.measurements]);
    if (asked === this.asked) return;
    this.asked = asked;
    this.preview.reload();
  }

  /** The addition goes first, so that a refusal never leaves the person without an answer. */
  private async send(event: SubmitEvent) {
    event.preventDefault();
    if (!this.change) return;
    const { round, add, withdraw, ...fields } = this.change;
    const body = add === "evidence"
      ? { argument: fields.target, evidence: evidenceOf(this.read, this.read("source")) }
      : { ...fields, text: this.read("words") };
    [this.sending, this.error] = [true, undefined];
    try {
      if (add) await act(`deliberatic.${add}`, { round, ...body });
      this.added = true;
      for (const argument of withdraw) await act("deliberatic.withdraw", { round, argument });
      this.dispatchEvent(new CustomEvent("answered", { bubbles: true }));
      this.close();
    } catch (error) {
      this.error = error;
    }
    this.sending = false;
  }

  private close() {
    this.dispatchEvent(new CustomEvent("close"));
  }

  override render() {
    const { tree, verb, change } = this;
    const shown = change && this.preview.value;
    const ready = this.settle.armed && !this.sending && (!change || shown?.asked === this.asked);
    const label = sendLabels[change && !this.sending ? (change.add ?? "withdraw") : verb];
    return html`<form class="stack tight" @submit=${this.send} @input=${this.readFields}>
      ${verb === "position" ? this.renderAnswer() : nothing} ${this.renderReasons()} ${this.renderRivals()}
      ${this.renderBound()}
      ${shown ? previewNotice(tree, shown.change, shown.result) : nothing}
      ${this.error ? errorNotice(this.error) : nothing}
      <div class="actions">
        <button class="primary" ?disabled=${!ready}>${label}</button>
        <button type="button" ?hidden=${!this.about && tree.positions.length === 0} @click=${this.close}>Cancel</button>
      </div>
    </form>`;
  }

  private renderAnswer() {
    const { options } = this.tree.view.round;
    const choice = (option: unknown) => html`<label class="choice">
      <input type="radio" name="answer" .value=${JSON.stringify(option)} required />${text(inline(option))}</label>`;
    const facts = this.facts?.length ? factFields(this.facts)
      : html`<label>Facts for the constitution, as JSON<textarea name="facts" class="mono"></textarea></label>`;
    return html`${options
      ? html`<fieldset><legend>Your answer</legend>${options.map(choice)}</fieldset>`
      : html`<label>Your answer<input name="answer" required pattern=".*\\S.*" autocomplete="off" /></label>`}
    ${this.renderTwin()} ${this.facts ? facts : nothing}`;
  }

  private renderTwin() {
    const { twin, answer } = this;
    if (!twin || twin.author === current()?.id) return nothing;
    // A new box for each spelling: a tick holds only for the answer that it was given for.
    const differs = keyed(answer, html`<label class="choice">
      <input type="checkbox" name="differs" .value=${inline(answer)} />Mine is a different answer</label>`);
    return notice("accent", html`${named(twin.author)} has already proposed ${text(quoted(twin.answer, 60))}`,
      html`Support it, so that you count together.${this.tree.stating(answer) ? nothing : differs}`);
  }

  private renderReasons() {
    const { verb, tree: { view: { round } } } = this;
    if (verb === "withdraw") return html`<p>It stays on record, but no longer counts.</p>`;
    if (verb === "evidence") {
      const source = html`<label>Where is the evidence from?
        <input name="source" required maxlength="256" autocomplete="off" /></label>`;
      return html`${isMerit(round) ? nothing : source}${evidenceFields(round, this.about)}`;
    }
    const indirect = verb === "support" && this.about?.kind !== "position";
    const hint = html`<p class="muted">This backs only the argument. To choose an answer, support the answer itself.</p>`;
    return html`${indirect ? hint : nothing}<label>${verb === "challenge" ? "Why is this wrong?" : "Why? (optional)"}
      <textarea name="words" rows="2" ?required=${verb === "challenge"}></textarea></label>${evidenceFields(round)}`;
  }

  /** The protocol keeps an argument that others support, so its author cannot switch alone. */
  private renderBound() {
    const bound = this.otherBacking.find(({ id }) => !this.may("withdraw", id));
    const argument = this.tree.get(bound?.id);
    const supporters = argument ? this.tree.backing(argument).slice(1).map((a) => a.author) : [];
    if (!bound || supporters.length === 0) return nothing;
    return notice("warn", html`You cannot leave ${text(quoted(bound.answer, 40))} while others support you`,
      html`Ask ${text(names(supporters))} to withdraw that support, and then switch. They can then propose or support
        that answer themselves. Otherwise, you can reject it if it leads.`);
  }

  private renderRivals() {
    const answers = names(this.rivals.map(({ answer }) => quoted(answer, 40)));
    if (!answers) return nothing;
    return html`<fieldset><legend>You back ${text(answers)} now</legend>
      <label class="choice"><input type="radio" name="keep" value="" checked />Withdraw that and switch</label>
      <label class="choice"><input type="radio" name="keep" value="yes" />Keep that as well</label>
    </fieldset>`;
  }
}
