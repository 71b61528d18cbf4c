import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { card, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { Actions, field } from "./actions.js";
import { call, callHome, statusOf } from "./api.js";
import type { Draft, Proposal } from "./draft-types.js";
import { draftFields, edited, emptyProposal } from "./draft.js";
import { keepSeat, pathOf, seatOf } from "./seats.js";
import "./sentence.js";
import type { Key, Pack } from "./types.js";
import { zoneName } from "./zones.js";

type Access = "open" | "admin" | "off";

/** Asks for a draft of nothing: the kind of refusal tells who may start a room here. */
const findAccess = () => callHome("/v1/genesis/draft", { body: { goal: "" } }).then((): Access => "open", (error: unknown): Access => {
  const status = statusOf(error);
  return status === 404 ? "off" : status === 401 || status === 403 ? "admin" : "open";
});

interface Offer { packs: Pack[] }

interface Started { coalition_id: string; host_key: Key; owner: { participant: string; token: string } }

const usesPack = (draft: Draft, { name, version }: Pack) => name === draft.pack?.name && version === draft.pack.version;

const tokenField = html`<label>Admin token
  <input name="token" type="password" form="new-room" required autocomplete="off" />
  <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>,
    in the node's data directory.</small></label>`;

/** The form that starts a room. */
@customElement("dd-room-start")
export class Start extends Component {
  @state() private proposal = emptyProposal();
  /** How many sentences have been read. Each starts the fields afresh. */
  @state() private readings = 0;
  private actions = new Actions(this);
  private access = new Loader(this, findAccess);
  private offer = new Loader(this, () => call<Offer>("/v1/packs"));

  /** The node's admin token, if it asks for one. It is never stored. */
  private get token() {
    return this.querySelector<HTMLInputElement>("[name=token]")?.value.trim() ?? "";
  }

  private read(goal: string, chosen?: Draft["pack"]) {
    const pack = chosen ? { name: chosen.name, version: chosen.version } : undefined;
    const body = { goal, pack, time_zone: zoneName(), language: navigator.language };
    return callHome<Proposal>("/v1/genesis/draft", { token: this.token, body });
  }

  private fillIn = async (sentence: string) => {
    this.proposal = await this.read(sentence, this.proposal.draft.pack);
    this.readings++;
  };

  /** A template changes the roles and the jobs. What has been typed elsewhere stays. */
  private async usePack(chosen?: Draft["pack"]) {
    const { draft: { pack, roles, needs }, jobs, unused } = await this.read(this.proposal.draft.goal || "Plan", chosen);
    this.proposal = { ...this.proposal, jobs, unused, draft: { ...this.proposal.draft, pack, roles, needs } };
  }

  private async start(draft: Draft, name: string) {
    const body = { draft, owner_name: name };
    const started = await callHome<Started>("/v1/genesis/start", { token: this.token, body });
    navigate(pathOf(keepSeat({ ...seatOf({ ...started, ...started.owner }), goal: draft.title, name })), true);
  }

  override render() {
    return card("Start a room", this.access.render((access) => {
      if (access !== "off") return this.offer.render((offer) => this.renderForm(access, offer));
      return notice("neutral", "Starting rooms is off at this node",
        html`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code>
          in the node's configuration. You can still join a room.`);
    }));
  }

  private renderForm(access: Access, { packs }: Offer) {
    const { proposal, actions, readings } = this;
    const { draft } = proposal;
    const packJobs = packs.some((pack) => usesPack(draft, pack) && pack.needs.length > 0);
    const submit = actions.submit("start", (fields, form) => this.start(edited(draft, fields, form), field(fields, "name")));
    return html`
      ${access === "admin" ? tokenField : nothing}
      <dd-room-sentence .fillIn=${this.fillIn} .unused=${readings > 0 ? proposal.unused : undefined}
        .examples=${packs.flatMap((pack) => pack.examples.slice(0, 1)).slice(0, 3)}></dd-room-sentence>
      <form id="new-room" class="stack" @submit=${submit}>
        ${this.renderPacks(proposal)}${actions.error("draft")}
        ${keyed(readings, draftFields(proposal, packJobs))}
        <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
        ${actions.error("start")}
        <div class="actions"><button class="primary" ?disabled=${actions.busy("start") || actions.busy("draft")}>
          ${actions.busy("start") ? "Starting…" : "Start the room"}</button></div>
      </form>`;
  }

  private renderPacks({ draft, suggested }: Proposal) {
    const packs = this.offer.value?.packs ?? [];
    const choose = (pack?: Draft["pack"]) => void this.actions.run("draft", () => this.usePack(pack));
    const pick = (event: Event) => choose(packs[(event.target as HTMLSelectElement).selectedIndex - 1]);
    const option = (pack: Pack) =>
      html`<option .selected=${usesPack(draft, pack)}>${plain(`${pack.name} ${pack.version}`)}</option>`;
    return html`
      ${suggested && !draft.pack ? notice("accent", html`The template ${text(suggested.name)} may fit`,
        html`<div class="row">${text(suggested.why)}
          <button type="button" class="small" @click=${() => choose(suggested)}>Use this template</button>
        </div>`) : nothing}
      ${packs.length > 0 ? html`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${pick}>
          <option .selected=${!draft.pack}>No template</option>${packs.map(option)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>` : nothing}`;
  }
}
