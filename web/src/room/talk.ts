import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";
import { Component } from "../ui/component.js";
import { badge, card, notice } from "../ui/layout.js";
import { prose, text } from "../ui/text.js";
import { Actions, within } from "./actions.js";
import { call } from "./api.js";
import { contactPolicy, shareQuestion } from "./contact.js";
import { actionButton, avatar, nameOf, post, since, type Context } from "./context.js";
import { organizes, takesPart, datedTitleOf } from "./outline.js";
import "./reader.js";
import type { Reading } from "./reader.js";
import type { Advice, Line, Room, Stop } from "./types.js";

type Suggestion = Advice | { want: "times" };

const bubble = (room: Room, line: Line) => html`<li>${avatar(room, line.seat)}<div class="bubble">
  <div class="row"><strong>${nameOf(room, line.seat)}</strong>${line.by === "agent" ? badge("Agent", "accent") : nothing}<span class="muted">${since(line.at)}</span></div>
  <p class="prose">${prose(line.text)}</p></div></li>`;

const heldBack = ({ policy, explain }: Stop) =>
  (policy === contactPolicy ? shareQuestion() : notice("warn", "This was not sent", text(explain)));

/** The chat. A message changes nothing, but a model may read a step in it, which the sender can then take. */
@customElement("dd-room-talk")
export class Talk extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private words = "";
  @state() private stopped?: Stop;
  @state() private suggestion?: Suggestion | null;
  @state() private dismissedAdvice = "";
  private via?: Reading["via"];
  private actions = new Actions(this);
  private lastSent = "";
  private lastShown?: string;

  override updated() {
    const [thread, last] = [this.querySelector(".talk"), this.context.room.talk.at(-1)?.id];
    if (thread && this.lastShown !== last) thread.scrollTop = thread.scrollHeight;
    this.lastShown = last;
  }

  private send = this.actions.submit("say", async (fields) => {
    const { room, seat } = this.context;
    this.stopped = this.suggestion = undefined;
    this.lastSent = within(500, "The message", this.words.trim());
    const body = { text: this.lastSent, via: this.via, share: fields.has("share") || undefined };
    this.stopped = (await call<{ stopped?: Stop }>("/v1/room/say", { token: seat.token, body })).stopped;
    // Words that were held back stay in the field, so that the person can change them.
    if (this.stopped) return;
    [this.words, this.via] = ["", undefined];
    if (room.model && takesPart(room)) void this.suggest(this.lastSent);
  });

  /** The message has been sent, so a model that fails is not worth a notice. */
  private async suggest(words: string) {
    const read = await call<{ suggestion: Suggestion | null }>("/v1/room/suggest", { token: this.context.seat.token, body: { text: words } }).catch(() => undefined);
    if (words === this.lastSent) this.suggestion = read?.suggestion;
  }

  private take = ({ detail }: CustomEvent<Reading>) => {
    [this.words, this.via] = [detail.words, detail.via];
    this.querySelector<HTMLElement>("[name=text]")?.focus();
  };

  override render() {
    const { room } = this.context;
    const lines = room.talk.filter((line) => !line.automatic);
    if (room.phase === "ended" && lines.length === 0) return nothing;
    return card("Chat", html`
      ${lines.length > 0 ? html`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${lines.map((line) => bubble(room, line))}</ul></div>` : nothing}
      ${room.phase === "ended" ? nothing : this.renderForm(room)}`, room.phase === "ended" ? undefined : html`<span class="muted">Messages never change the plan</span>`);
  }

  private renderForm(room: Room) {
    const busy = this.actions.busy("say");
    return html`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>Message to the room
        <input name="text" required autocomplete="off" ?readonly=${busy} .value=${live(this.words)} @input=${(event: Event) => (this.words = (event.target as HTMLInputElement).value)} /></label>
        <button ?disabled=${busy}>Send</button></div>
      <div class="actions"><dd-room-reader .token=${this.context.seat.token} .voice=${room.voice} .photo=${room.photo} @reading=${this.take}></dd-room-reader></div>
      ${this.stopped ? heldBack(this.stopped) : nothing}${this.actions.error("say")}
      ${this.suggestion ? this.renderSuggestion(this.suggestion, "your message") : this.renderAdvice()}
    </form>`;
  }

  private renderAdvice() {
    const { advice } = this.context.room.mine;
    if (!advice || JSON.stringify(advice) === this.dismissedAdvice) return nothing;
    return this.renderSuggestion(advice, "the room's talk");
  }

  private renderSuggestion(suggestion: Suggestion, source: string) {
    const { context } = this;
    const dismiss = () => {
      this.suggestion = undefined;
      this.dismissedAdvice = JSON.stringify(suggestion);
    };
    const accept = async () => {
      if (suggestion.want === "times") context.show(organizes(context.room) ? "changes" : "answers");
      else await post(context, "/v1/room/job", { need_id: suggestion.need_id, want: suggestion.want });
      dismiss();
    };
    const step = suggestion.want === "times" ? "change your times"
      : html`${suggestion.want === "take" ? "take" : "turn down"} “${prose(datedTitleOf(context.room, suggestion.need_id))}”`;
    return notice("accent", html`Do you want to ${step}?`, html`<div class="stack tight">An AI model guessed this from ${source}. Nothing has changed yet.
      <div class="actions">${actionButton(context, "suggestion", "Yes, change it", accept)}<button type="button" @click=${dismiss}>No, just chatting</button></div>
      ${context.actions.error("suggestion")}</div>`);
  }
}
