// The fields of a rule. They edit it in place, so that what they do not know stays as it is.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { Component } from "../ui/component.js";
import { errorNotice, notice } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { plain, text } from "../ui/text.js";
import { isService, type Directory, type Domain } from "./directory.js";
import { groupsOf, ownerRoles, pinsOf, switches, type Group, type Rule } from "./records.js";
import { fetchPinnables, type Pinnables } from "./signers.js";
import { fullName, peopleLinks } from "./wording.js";

type Members = Record<string, string>;

const maxGroups = 8;

const valueOf = (event: Event) => (event.target as HTMLInputElement).value;

/** Sets a field, or leaves it out if it has its default, as the cluster does. */
function assign<T extends object, K extends keyof T>(to: T, name: K, value: T[K] | undefined) {
  if (value) to[name] = value;
  else delete to[name];
}

/** A group of the domain's holders, with which a new rule begins. */
export const firstGroup = (domain: string): Group => ({ need: 1, holders: domain.replace(/\.\*$/, "") });

const unpinned = () => notice("warn", "Name the people, so that only their own passkeys count",
  "Otherwise an operator, a lead or single sign-on can add a passkey in anybody's name, and approve with it.");

@customElement("dd-rule-form")
export class RuleForm extends Component {
  @property({ attribute: false }) directory!: Directory;
  @property({ attribute: false }) domain!: Domain;
  @property({ attribute: false }) rule!: Rule;
  /** The rule is a record's `change`, which has fewer fields. */
  @property({ type: Boolean }) guard = false;
  @state() private pinnables: Pinnables = new Map();
  @state() private error: unknown;

  private get memberLists(): Members[] {
    return [...groupsOf(this.rule).map((group) => group.members), this.rule.emergency].filter((list) => !!list);
  }

  override connectedCallback() {
    super.connectedCallback();
    void this.loadPins();
  }

  private edit(change: (event: Event) => unknown) {
    return (event: Event) => {
      change(event);
      if (Object.keys(this.rule.emergency ?? {}).length === 0) delete this.rule.emergency;
      this.requestUpdate();
    };
  }

  private choicesFor(id: string) {
    return this.pinnables.get(id)?.filter((one) => one.passkey === !!this.rule.passkey) ?? [];
  }

  /** A member keeps the pin that the record has. Otherwise only a sole candidate is chosen for the user. */
  private defaultPin(id: string) {
    const kept = pinsOf(this.domain.record).find((one) => one.id === id && one.passkey === !!this.rule.passkey);
    const choices = this.choicesFor(id);
    return kept?.pin ?? (choices.length === 1 ? choices[0]?.pin : undefined) ?? "";
  }

  /** Reads the members' keys, and fills in the pins that are empty. */
  private async loadPins() {
    try {
      const loaded = await fetchPinnables(this.memberLists.flatMap((members) => Object.keys(members)));
      [this.pinnables, this.error] = [new Map([...this.pinnables, ...loaded]), undefined];
    } catch (error) {
      this.error = error;
    }
    for (const members of this.memberLists) {
      for (const id of Object.keys(members)) if (this.pinnables.has(id)) members[id] ||= this.defaultPin(id);
    }
  }

  private requirePasskey(required: boolean) {
    assign(this.rule, "passkey", required);
    if (required) delete this.rule.standing;
    for (const members of this.memberLists) for (const id of Object.keys(members)) members[id] = "";
    void this.loadPins();
  }

  /** Most people have one key, and then there is nothing to choose. */
  private key(members: Members, id: string) {
    const [choices, pin, noun] = [this.choicesFor(id), members[id], this.rule.passkey ? "passkey" : "key"];
    const chosen = choices.find((one) => one.pin === pin);
    if (chosen && choices.length === 1) return html`<span class="muted">${named(chosen.description)}</span>`;
    const loaded = this.pinnables.has(id);
    const prompt = !loaded ? "Loading…" : choices.length > 0 ? `Choose a ${noun}` : `Has no ${noun} yet`;
    const option = (value: string, label: string) =>
      html`<option value=${value} .selected=${live(value === pin)}>${label}</option>`;
    return html`<select required aria-label="The ${noun} of ${fullName(this.directory, id)}"
      @change=${this.edit((event) => (members[id] = valueOf(event)))}>
      ${chosen ? nothing : option(pin ?? "", pin && loaded ? `A ${noun} that no longer works` : prompt)}
      ${choices.map((one) => option(one.pin, `${plain(one.description)} (${one.pin.slice(0, 6)}…)`))}
    </select>`;
  }

  private member(members: Members, id: string) {
    return html`<li>
      <div><strong>${text(fullName(this.directory, id))}</strong> ${this.key(members, id)}</div>
      <button type="button" class="small" aria-label="Take out: ${id}" @click=${this.edit(() => delete members[id])}>
        Take out
      </button>
    </li>`;
  }

  private members(label: string, members: Members, store: (members: Members) => void) {
    const add = (event: Event) => {
      store({ ...members, [valueOf(event)]: "" });
      (event.target as HTMLSelectElement).value = "";
      void this.loadPins();
    };
    const others = this.directory.active
      .filter((one) => !Object.hasOwn(members, one.id) && !one.owner && !isService(one))
      .toSorted((a, b) => Number(a.kind !== "human") - Number(b.kind !== "human"));
    return html`<ul class="pins">${repeat(Object.keys(members), (id) => id, (id) => this.member(members, id))}</ul>
      <select aria-label=${label} @change=${this.edit(add)}>
        <option value="">${label}…</option>
        ${repeat(others, (one) => one.id, ({ id }) => html`<option value=${id}>${fullName(this.directory, id)}</option>`)}
      </select>`;
  }

  private holders(group: Group) {
    const now = this.directory.candidates(group, this.domain.owners);
    return html`<p>Today that is ${now.length > 0 ? peopleLinks(this.directory, now) : "nobody"}.</p>
      <details>
        <summary>Technical details</summary>
        <label>Count those who may approve in
          <input required maxlength="128" spellcheck="false" .value=${live(group.holders ?? "")}
            @input=${this.edit((event) => (group.holders = valueOf(event).trim()))} />
        </label>
      </details>`;
  }

  private switchKind(group: Group, kind: string) {
    assign(group, "members", kind === "members" ? (group.members ?? {}) : undefined);
    assign(group, "holders", kind === "members" ? undefined : firstGroup(this.domain.domain).holders);
  }

  private group(group: Group, i: number) {
    const groups = groupsOf(this.rule);
    const remove = html`<button type="button" @click=${this.edit(() => groups.splice(i, 1))}>Remove the group</button>`;
    return html`<fieldset class="group stack tight">
      <legend>${groups.length > 1 ? `Group ${i + 1}` : "People"}</legend>
      <div class="inline-form">
        <label class="narrow">Needed
          <input type="number" required min="1" max="64" .value=${String(group.need)}
            @input=${(event: Event) => (group.need = Number(valueOf(event)))} />
        </label>
        <label>Out of
          <select @change=${this.edit((event) => this.switchKind(group, valueOf(event)))}>
            <option value="members" .selected=${!!group.members}>named people</option>
            <option value="holders" .selected=${!group.members}>all who may approve</option>
          </select>
        </label>
        ${groups.length > 1 ? remove : nothing}
      </div>
      ${group.members ? this.members("Add a member", group.members, (all) => (group.members = all)) : this.holders(group)}
    </fieldset>`;
  }

  private tick(name: keyof typeof switches, label = switches[name]) {
    const set = (event: Event) => {
      const { checked } = event.target as HTMLInputElement;
      if (name === "passkey") this.requirePasskey(checked);
      else assign(this.rule, name, checked);
    };
    return html`<label class="choice">
      <input type="checkbox" .checked=${live(!!this.rule[name])} ?disabled=${name === "standing" && !!this.rule.passkey}
        @change=${this.edit(set)} />${label}
    </label>`;
  }

  private decisionFields() {
    const { rule } = this;
    const setOwner = (event: Event) => assign(rule, "owner", valueOf(event) as Rule["owner"]);
    return html`${this.tick("reason")}${this.tick("veto")}${this.tick("standing")}
      <label>The agent's owner
        <select @change=${this.edit(setOwner)}>
          ${Object.entries(ownerRoles).map(([value, label]) =>
            html`<option value=${value} .selected=${value === (rule.owner ?? "")}>${label}</option>`)}
        </select>
      </label>
      <fieldset class="stack tight">
        <legend>Who may allow a call alone, in an emergency</legend>
        ${this.members("Add somebody", rule.emergency ?? {}, (all) => (rule.emergency = all))}
      </fieldset>`;
  }

  private operators() {
    const { rule } = this;
    if (!rule.operators && this.directory.active.filter((one) => one.kind === "operator").length < 2) return nothing;
    return html`<label>From how many different operators
      <input type="number" min="1" max="64" placeholder="any" .value=${String(rule.operators ?? "")}
        @input=${(event: Event) => assign(rule, "operators", Number(valueOf(event)))} />
    </label>`;
  }

  override render() {
    const groups = groupsOf(this.rule);
    const add = html`<div class="actions">
      <button type="button" class="small" @click=${this.edit(() => groups.push({ need: 1, members: {} }))}>
        Add a group that must also ${this.guard ? "agree" : "approve"}
      </button>
    </div>`;
    return html`${this.error ? errorNotice(this.error, () => void this.loadPins()) : nothing}
      ${repeat(groups, (group) => group, (group, i) => this.group(group, i))}${groups.length < maxGroups ? add : nothing}
      ${this.operators()}${this.tick("passkey", this.guard ? "Every agreement needs a passkey" : undefined)}
      ${this.rule.passkey && groups.every((group) => !group.members) ? unpinned() : nothing}
      ${this.guard ? nothing : this.decisionFields()}`;
  }
}
