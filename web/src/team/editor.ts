import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { recordDiffs } from "../inbox/domain.js";
import { FormPage } from "../pages/enrol.js";
import { card, notice } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { Settle } from "../ui/settle.js";
import { text } from "../ui/text.js";
import { fetchDomain, type Directory, type Domain } from "./directory.js";
import { prepare, propose, type Proposal } from "./proposal.js";
import { groupsOf, guardOf, type DomainRecord, type Rule } from "./records.js";
import { firstGroup } from "./rule-form.js";
import { afterwards, changers } from "./wording.js";

/** A new record begins as a copy of the wider one that applies, without its policy. */
function draftOf({ domain, owners, record }: Domain): DomainRecord {
  const draft = { ...structuredClone(record), domain, owners };
  if (record?.domain !== domain) delete draft.policy;
  return draft;
}

/** Edits a record, shows the difference, and proposes it. It fires "closed" when it is done. */
@customElement("dd-record-editor")
export class RecordEditor extends FormPage {
  @property({ attribute: false }) directory!: Directory;
  @property({ attribute: false }) domain!: Domain;
  @state() private proposal: Proposal | undefined;
  private draft!: DomainRecord;
  /** The hash of the record from which the draft was made. */
  private base: string | undefined;
  private settle = new Settle(this);

  override willUpdate() {
    if (!this.hasUpdated) [this.draft, this.base] = [draftOf(this.domain), this.domain.version?.sha256];
    this.settle.watch(this.proposal ? "review" : "edit");
  }

  private close() {
    this.dispatchEvent(new CustomEvent("closed"));
  }

  private async review() {
    const latest = await fetchDomain(this.domain.domain);
    const proposal = await prepare(this.directory, latest, this.draft);
    if (latest.version?.sha256 !== this.base) {
      proposal.warnings.unshift("Somebody has changed the record since you began. Check that you do not undo that.");
    }
    this.proposal = proposal;
    scrollTo(0, 0);
  }

  private async send(proposal: Proposal) {
    await propose(proposal);
    this.close();
  }

  private firstRule(name: "rule" | "change"): Rule {
    const { rule } = guardOf(this.draft, this.domain.owners.length);
    const inherited = name === "change" && rule;
    if (!inherited) return { groups: [name === "rule" ? firstGroup(this.domain.domain) : { need: 1, members: {} }] };
    return { groups: structuredClone(groupsOf(rule)), ...(rule.passkey && { passkey: true }) };
  }

  private ruleCard(title: string, name: "rule" | "change", tick: string, otherwise: string) {
    const rule = this.draft[name];
    const toggle = () => {
      if (rule) delete this.draft[name];
      else this.draft[name] = this.firstRule(name);
      this.requestUpdate();
    };
    const fields = rule
      ? html`<dd-rule-form .directory=${this.directory} .domain=${this.domain} .rule=${rule} ?guard=${name === "change"}>
        </dd-rule-form>`
      : html`<p class="muted">${otherwise}</p>`;
    return html`<div role="group" aria-label=${title}>${card(title, html`
      <label class="choice"><input type="checkbox" .checked=${!!rule} @change=${toggle} />${tick}</label>${fields}`)}
    </div>`;
  }

  private setPolicy(event: Event) {
    const { value } = event.target as HTMLTextAreaElement;
    if (value.trim()) this.draft.policy = value;
    else delete this.draft.policy;
  }

  /** The form stays on the page during the review, so that going back loses nothing. */
  private form() {
    const policy = this.draft.policy ?? "";
    return html`<form class="stack" ?hidden=${!!this.proposal} @submit=${this.submits(() => this.review())}>
      <div class="columns">
        ${this.ruleCard("Who approves", "rule", "A rule decides", "Those whom the owners allow can approve.")}
        ${this.ruleCard("Who can change it", "change", "Name who must agree to a change",
          "A majority of the owners, and the rule's groups if it names people.")}
      </div>
      ${card("The policy", html`<textarea class="mono" aria-label="The policy" rows=${policy ? 20 : 3} spellcheck="false"
        placeholder="None" .value=${policy} @input=${this.setPolicy}></textarea>`)}
      ${this.proposal ? nothing : this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Review the change</button>
        <button type="button" class="quiet" @click=${this.close}>Cancel</button>
      </div>
    </form>`;
  }

  private reviewCard(proposal: Proposal) {
    const { directory } = this;
    const { comparison, obstacles, warnings, agrees } = proposal;
    const { record, current } = comparison;
    const owners = comparison.owners ?? [];
    const blocked = this.busy || obstacles.length > 0 || !this.settle.armed;
    return card("Review the change", html`
      ${obstacles.map((one) => notice("bad", "This cannot be proposed", text(one)))}
      ${warnings.length > 0
        ? notice("warn", "Before you propose", warnings.map((one) => html`<p>${named(one)}</p>`))
        : nothing}
      ${recordDiffs(comparison)}
      ${afterwards(directory, record)}
      <h3>Who must agree to this</h3>
      <p>
        ${changers(directory, { record: current, owners })}
        ${agrees ? "Your proposal counts as your agreement." : "Your proposal only asks them, and is no agreement."}
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${blocked} @click=${() => this.run(() => this.send(proposal))}>Propose</button>
        <button @click=${() => ([this.proposal, this.error] = [undefined, undefined])}>Edit again</button>
      </div>`);
  }

  override render() {
    return html`${this.form()}${this.proposal ? this.reviewCard(this.proposal) : nothing}`;
  }
}
