import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { card, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { Actions, field } from "./actions.js";
import { call, callHome, statusOf } from "./api.js";
import { keepSeat, pathOf, seatOf } from "./seats.js";
import type { Draft, Key, Pack, Proposal } from "./types.js";

type Access = "open" | "admin" | "off";

/** Asks for a draft of nothing: the kind of refusal tells who may start a room here. */
const findAccess = () => callHome("/v1/genesis/draft", { body: { goal: "" } }).then((): Access => "open", (error: unknown): Access => {
  const status = statusOf(error);
  return status === 404 ? "off" : status === 401 || status === 403 ? "admin" : "open";
});

/** The draft with what the person has changed in the form. The deadline keeps its offset, by which the room picks times of day. */
function edited(draft: Draft, fields: FormData): Draft {
  return {
    ...draft,
    roles: draft.roles.map((role, i) => ({ ...role, count: Number(field(fields, `role${i}`)) })),
    needs: fields.has("needs") ? field(fields, "needs").split("\n").map((need) => need.trim()).filter(Boolean) : draft.needs,
    deadline: field(fields, "deadline") + draft.deadline.slice(10),
  };
}

/** From a sentence to a draft, and from the draft to a room. */
@customElement("dd-room-start")
export class Start extends Component {
  @state() private goal = "";
  @state() private proposal?: Proposal;
  /** The node's admin token, if it asks for one. It is never stored. */
  private token = "";
  private actions = new Actions(this);
  private access = new Loader(this, findAccess);
  private packs = new Loader(this, async () => (await call<{ packs: Pack[] }>("/v1/packs")).packs);

  private async draft(pack?: Draft["pack"]) {
    const body = { goal: this.goal.trim(), pack: pack ? { name: pack.name, version: pack.version } : undefined, utc_offset_minutes: -new Date().getTimezoneOffset() };
    this.proposal = await callHome<Proposal>("/v1/genesis/draft", { token: this.token, body });
  }

  private async start(draft: Draft, fields: FormData) {
    const body = { draft: edited(draft, fields), owner_name: field(fields, "name") };
    const started = await callHome<{ coalition_id: string; host_key: Key; owner: { participant: string; token: string } }>("/v1/genesis/start", { token: this.token, body });
    navigate(pathOf(keepSeat({ ...seatOf({ ...started, ...started.owner }), goal: draft.goal, name: body.owner_name })));
  }

  override render() {
    return card("Start a room", this.access.render((access) => {
      if (access !== "off") return this.proposal ? this.renderDraft(this.proposal) : this.renderGoal(access);
      return notice("neutral", "Starting rooms is off at this node",
        html`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code> in the node's configuration. You can still join a room.`);
    }));
  }

  private renderGoal(access: Access) {
    const examples = (this.packs.value ?? []).flatMap((pack) => pack.examples.slice(0, 1)).slice(0, 3);
    const submit = this.actions.submit("draft", (fields) => {
      this.token = field(fields, "token");
      return this.draft();
    });
    return html`<form class="stack" @submit=${submit}>
      <label>What do you want to do together?
        <textarea class="goal" required rows="3" maxlength="500" placeholder="The three of us need a place, a budget and a shopping list for a picnic next week"
          .value=${live(this.goal)} @input=${(event: Event) => (this.goal = (event.target as HTMLTextAreaElement).value)}></textarea>
        <small>Say how many you are, what you need and by when. You can change the draft.</small></label>
      ${examples.length > 0 ? html`<div class="row">${examples.map((example) => html`<button type="button" class="small example" @click=${() => (this.goal = example)}>${text(example)}</button>`)}</div>` : nothing}
      ${access === "admin" ? html`<label>Admin token<input name="token" type="password" required autocomplete="off" />
        <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>, in the node's data directory.</small></label>` : nothing}
      ${this.actions.error("draft")}
      <div class="actions"><button class="primary" ?disabled=${this.actions.busy("draft")}>Draft the room</button></div>
    </form>`;
  }

  private renderDraft({ draft, suggested }: Proposal) {
    const busy = this.actions.busy("start") || this.actions.busy("draft");
    return html`<form class="stack" @submit=${this.actions.submit("start", (fields) => this.start(draft, fields))}>
      <p class="goal">${text(draft.goal)}</p>
      ${this.renderPacks(draft, suggested)}
      ${keyed(draft, html`
        ${draft.pack ? nothing : html`<label>Needs<textarea name="needs" rows="4" .value=${draft.needs.join("\n")}></textarea><small>One a line, up to six. The room adds some if there are fewer than two.</small></label>`}
        <div class="fields-row">
          ${draft.roles.map((role, i) => html`<label><span>Seats: ${text(role.label)}</span><input name="role${i}" type="number" required min=${i === 0 ? 1 : 0} max="64" value=${role.count} /></label>`)}
          <label>Deadline<input name="deadline" type="date" required value=${draft.deadline.slice(0, 10)} /></label>
        </div>`)}
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${this.actions.error("draft")}${this.actions.error("start")}
      <div class="actions"><button class="primary" ?disabled=${busy}>${this.actions.busy("start") ? "Starting…" : "Start the room"}</button>
        <button type="button" ?disabled=${busy} @click=${() => (this.proposal = undefined)}>Change the goal</button></div>
    </form>`;
  }

  private renderPacks(draft: Draft, suggested: Proposal["suggested"]) {
    const packs = this.packs.value ?? [];
    const choose = (pack?: Draft["pack"]) => void this.actions.run("draft", () => this.draft(pack));
    const isChosen = (pack: Pack) => pack.name === draft.pack?.name && pack.version === draft.pack.version;
    return html`
      ${suggested && !draft.pack ? notice("accent", html`The pack ${text(suggested.name)} fits this goal`,
        html`<div class="row">${text(suggested.why)}<button type="button" class="small" @click=${() => choose(suggested)}>Use this pack</button></div>`) : nothing}
      ${packs.length > 0 ? html`<label>Pack<select ?disabled=${this.actions.busy("draft")} @change=${(event: Event) => choose(packs[(event.target as HTMLSelectElement).selectedIndex - 1])}>
          <option .selected=${!draft.pack}>No pack</option>${packs.map((pack) => html`<option .selected=${isChosen(pack)}>${plain(`${pack.name} ${pack.version}`)}</option>`)}
        </select><small>A pack brings its own roles, needs, questions and rules.</small></label>` : nothing}
      ${draft.pack && draft.needs.length > 0 ? html`<div><h3>Needs</h3><ul class="bullets">${draft.needs.map((need) => html`<li>${text(need)}</li>`)}</ul></div>` : nothing}`;
  }
}
