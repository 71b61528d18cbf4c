import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { count } from "../ui/format.js";
import { card, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { Actions, field } from "./actions.js";
import { call, callHome, statusOf } from "./api.js";
import { goalText } from "./context.js";
import type { Draft, Proposal } from "./draft-types.js";
import { draftFields, edited } from "./draft.js";
import { keepSeat, pathOf, seatOf } from "./seats.js";
import { zoneName } from "./times.js";
import type { Key, Pack } from "./types.js";

type Access = "open" | "admin" | "off";

/** Asks for a draft of nothing: the kind of refusal tells who may start a room here. */
const findAccess = () => callHome("/v1/genesis/draft", { body: { goal: "" } }).then((): Access => "open", (error: unknown): Access => {
  const status = statusOf(error);
  return status === 404 ? "off" : status === 401 || status === 403 ? "admin" : "open";
});

const maxGoal = 2000;
const goalKey = "deliberd.goal";

/** From a sentence to a draft, and from the draft to a room. */
@customElement("dd-room-start")
export class Start extends Component {
  @state() private goal = sessionStorage.getItem(goalKey) ?? "";
  @state() private proposal?: Proposal;
  /** The node's admin token, if it asks for one. It is never stored. */
  private token = "";
  private actions = new Actions(this);
  private access = new Loader(this, findAccess);
  private offer = new Loader(this, () => call<{ packs: Pack[]; upgraded?: boolean }>("/v1/packs"));

  private back = () => (this.proposal = undefined);

  override connectedCallback() {
    super.connectedCallback();
    addEventListener("popstate", this.back);
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    removeEventListener("popstate", this.back);
  }

  private async draft(pack?: Draft["pack"]) {
    const body = { goal: this.goal.trim(), pack: pack ? { name: pack.name, version: pack.version } : undefined, time_zone: zoneName(), language: navigator.language };
    const proposal = await callHome<Proposal>("/v1/genesis/draft", { token: this.token, body });
    sessionStorage.setItem(goalKey, this.goal);
    // The draft has its own entry in the history, so that the browser's Back leads to the goal.
    if (!this.proposal) history.pushState(null, "");
    this.proposal = proposal;
  }

  private async start(draft: Draft, name: string) {
    const body = { draft, owner_name: name };
    const started = await callHome<{ coalition_id: string; host_key: Key; owner: { participant: string; token: string } }>("/v1/genesis/start", { token: this.token, body });
    navigate(pathOf(keepSeat({ ...seatOf({ ...started, ...started.owner }), goal: draft.title, name })), true);
    sessionStorage.removeItem(goalKey);
  }

  override render() {
    return card(this.proposal ? "Is this right?" : "Start a room", this.access.render((access) => {
      if (access !== "off") return this.proposal ? this.renderDraft(this.proposal) : this.renderGoal(access);
      return notice("neutral", "Starting rooms is off at this node",
        html`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code> in the node's configuration. You can still join a room.`);
    }));
  }

  private renderGoal(access: Access) {
    const examples = (this.offer.value?.packs ?? []).flatMap((pack) => pack.examples.slice(0, 1)).slice(0, 3);
    const excess = [...this.goal.trim()].length - maxGoal;
    const submit = this.actions.submit("draft", (fields) => {
      this.token = field(fields, "token");
      return this.draft();
    });
    return html`<form class="stack" @submit=${submit}>
      <label>What do you want to do together?
        <textarea class="goal" required rows="4" placeholder="Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket."
          .value=${live(this.goal)} @input=${(event: Event) => (this.goal = (event.target as HTMLTextAreaElement).value)}></textarea>
        <small>Say what you know: when, where, how many you are, what needs doing. You check it next.</small></label>
      ${excess > 0 ? notice("warn", `This is ${count(excess, "character")} too long`, "Nothing has been cut. Delete what the others do not need.") : nothing}
      ${examples.length > 0 ? html`<div class="row">${examples.map((example) => html`<button type="button" class="small example" @click=${() => (this.goal = example)}>${text(example)}</button>`)}</div>` : nothing}
      ${access === "admin" ? html`<label>Admin token<input name="token" type="password" .value=${this.token} required autocomplete="off" />
        <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>, in the node's data directory.</small></label>` : nothing}
      ${this.actions.error("draft")}
      <div class="actions"><button class="primary" ?disabled=${excess > 0 || this.actions.busy("draft")}>Next</button></div>
    </form>`;
  }

  private renderDraft(proposal: Proposal) {
    const { draft, suggested } = proposal;
    const packJobs = (this.offer.value?.packs ?? []).some((pack) => pack.name === draft.pack?.name && pack.version === draft.pack.version && pack.needs.length > 0);
    const busy = this.actions.busy("start") || this.actions.busy("draft");
    return html`<form class="stack" @submit=${this.actions.submit("start", (fields, form) => this.start(edited(draft, fields, form), field(fields, "name")))}>
      ${goalText("", draft.goal, false, "Your text, which guests can read")}
      ${this.renderPacks(draft, suggested)}
      ${this.offer.render(({ upgraded = false }) => html`${keyed(draft, draftFields(proposal, { packJobs, upgraded }))}`)}
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${this.actions.error("draft")}${this.actions.error("start")}
      <div class="actions"><button class="primary" ?disabled=${busy}>${this.actions.busy("start") ? "Starting…" : "Start the room"}</button>
        <button type="button" ?disabled=${busy} @click=${() => history.back()}>Back</button></div>
    </form>`;
  }

  private renderPacks(draft: Draft, suggested: Proposal["suggested"]) {
    const packs = this.offer.value?.packs ?? [];
    const choose = (pack?: Draft["pack"]) => void this.actions.run("draft", () => this.draft(pack));
    const isChosen = (pack: Pack) => pack.name === draft.pack?.name && pack.version === draft.pack.version;
    return html`
      ${suggested && !draft.pack ? notice("accent", html`The template ${text(suggested.name)} may fit`,
        html`<div class="row">${text(suggested.why)}<button type="button" class="small" @click=${() => choose(suggested)}>Use this template</button></div>`) : nothing}
      ${packs.length > 0 ? html`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${(event: Event) => choose(packs[(event.target as HTMLSelectElement).selectedIndex - 1])}>
          <option .selected=${!draft.pack}>No template</option>${packs.map((pack) => html`<option .selected=${isChosen(pack)}>${plain(`${pack.name} ${pack.version}`)}</option>`)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>` : nothing}`;
  }
}
