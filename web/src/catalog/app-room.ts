// A room in the MCP App, drawn with the web page's parts. Its buttons only lead to the host's form.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { AnswerDraft, withTaps, type Taps } from "../room/answer-draft.js";
import { checkbox, companionField, jobFields, timeFields } from "../room/answer-fields.js";
import type { Overview } from "../room/overview-types.js";
import { overviewCard, overviewStyles, pollTable } from "../room/overview.js";
import { styles } from "../room/styles.js";
import { Component } from "../ui/component.js";
import { card } from "../ui/layout.js";
import { prose, text } from "../ui/text.js";

for (const { styleSheet } of [styles, overviewStyles]) {
  if (styleSheet) document.adoptedStyleSheets.push(styleSheet);
}

/** What the App reads of my_view's result. */
export interface RoomView {
  room: Overview;
  own_keys?: boolean;
  tasks: { task_id: string; status: string; assignee?: string; commitment_id?: string }[];
}

export type CallTool = (name: string, given: object) => Promise<Record<string, unknown>>;

const reviewLabels = { plan: "Review and agree", commitment: "Confirm my job", charter: "Review and go ahead" };

@customElement("dd-app-room")
export class AppRoom extends Component {
  @property({ attribute: false }) view!: RoomView;
  /** Runs tool calls, and then shows their error or the new view. */
  @property({ attribute: false }) act!: (work: (call: CallTool) => Promise<unknown>) => void;
  @state() private taps: Taps = { times: {}, jobs: {} };
  @state() private shares?: boolean;
  @state() private editing = false;

  private tap = (taps: Partial<Taps>) => {
    this.taps = withTaps(this.taps, taps);
  };

  private closeForm = () => {
    this.taps = { times: {}, jobs: {} };
    this.shares = undefined;
    this.editing = false;
  };

  override render() {
    const { room } = this.view;
    const open = room.state !== "ended";
    const answering = open && (this.editing || room.you.next === "answer");
    const footer = html`<div class="actions">${this.renderConsent()}
      ${answering ? nothing : html`<button @click=${() => (this.editing = true)}>Change my answer</button>`}</div>`;
    return html`<div class="rooms stack">
      <div><h1>${prose(room.title)}</h1><p role="status">${text(room.headline)}</p>
        ${room.you.counted_in ? html`<p class="muted">You are counted in unless the time or your job changes.</p>` : nothing}
      </div>
      ${overviewCard(room, { footer: open ? footer : nothing, jobs: answering && !this.asksConsent ? nothing : undefined })}
      ${answering ? this.renderAnswer() : nothing}
      ${!room.when && room.times.length > 1 ? card("Who can come when", pollTable(room)) : nothing}</div>`;
  }

  /** An agent may have offered and been planned without an answer. The answer's own form covers the charter. */
  private get asksConsent() {
    const { you, state } = this.view.room;
    return you.next === "agree" || (state !== "planning" && you.signs.some(({ kind }) => kind !== "charter"));
  }

  private renderConsent() {
    const { room: { you, jobs }, tasks } = this.view;
    const subject = you.signs.find(({ kind }) => kind === "plan") ?? you.signs.at(-1);
    if (subject && this.asksConsent) {
      const review = () => this.act((call) => call("decide", { subject }));
      return html`<button class="primary" @click=${review}>${reviewLabels[subject.kind]}</button>`;
    }
    const mine = jobs.flatMap(({ places }) => places).filter(({ seat }) => seat === you.seat);
    const uncommitted = tasks.filter(({ task_id, status, commitment_id }) =>
      status === "decided" && !commitment_id && mine.some(({ need_id }) => need_id === task_id));
    // The room commits for a hosted seat that has answered.
    if (uncommitted.length === 0 || (!this.view.own_keys && Object.keys(you.jobs).length > 0)) return nothing;
    const confirm = async (call: CallTool) => {
      let commitment_id: unknown;
      for (const { task_id } of uncommitted) ({ commitment_id } = await call("commit", { task_id, status: "pending" }));
      await call("approve_commitment", { commitment_id }); // its form covers all of them
    };
    return html`<button class="primary" @click=${() => this.act(confirm)}>${reviewLabels.commitment}</button>`;
  }

  /** It is no form element, because a host's sandbox need not allow those. */
  private renderAnswer() {
    const { room, own_keys: ownKeys } = this.view;
    const draft = new AnswerDraft(room, this.taps);
    const share = this.shares ?? (room.you.shares || Object.keys(room.you.times).length === 0);
    const send = async (call: CallTool) => {
      await call("answer_room", { ...draft.answer(room.jobs), share });
      this.closeForm();
    };
    const sharing = checkbox("Let the others see my answer", "", share, (on) => (this.shares = on));
    return card("Your answer", html`
      ${timeFields(draft, this.tap)}${companionField(draft, this.tap)}
      ${jobFields("What would you do?", draft, room.jobs, this.tap)}
      ${ownKeys || room.times.length === 0 ? nothing : sharing}
      <small class="muted">You confirm this in the next step.
        ${ownKeys ? "Everybody sees your answer." : "This cluster's voters (its servers) hold your key."}</small>
      <div class="actions"><button class="primary" @click=${() => this.act(send)}>Send my answer</button>
        ${this.editing ? html`<button @click=${this.closeForm}>Cancel</button>` : nothing}</div>`);
  }
}
