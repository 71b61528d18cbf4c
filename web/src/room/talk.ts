import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";
import { Component } from "../ui/component.js";
import { badge, card, notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { Actions } from "./actions.js";
import { call } from "./api.js";
import { avatar, nameOf, since, type Context } from "./context.js";
import "./reader.js";
import type { Reading } from "./reader.js";
import type { Line, Room, Stop } from "./types.js";

interface Said {
  route: string;
  reply: string;
  stopped?: Stop;
}

const bubble = (room: Room, line: Line) => html`<li>${avatar(room, line.seat)}<div class="bubble">
  <div class="row"><strong>${nameOf(room, line.seat)}</strong>${line.by === "agent" ? badge("Agent", "accent") : nothing}<span class="muted">${since(line.at)}</span></div>
  <p class="prose">${text(line.text)}</p></div></li>`;

/** What agents and people say in the room, and the form to say something or to report a change. */
@customElement("dd-room-talk")
export class Talk extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private words = "";
  @state() private changing = false;
  @state() private said?: Said;
  private via?: Reading["via"];
  private actions = new Actions(this);
  private lines = 0;

  override updated() {
    const thread = this.querySelector(".talk");
    if (thread && this.lines !== this.context.room.talk.length) thread.scrollTop = thread.scrollHeight;
    this.lines = this.context.room.talk.length;
  }

  private send = this.actions.submit("say", async (fields) => {
    const needs = fields.getAll("need");
    this.said = undefined;
    this.said = await call<Said>("/v1/room/say", { token: this.context.seat.token, body: { text: this.words.trim(), via: this.via, needs: needs.length > 0 ? needs : undefined } });
    // Words that were held back stay in the field, so that the person can change them.
    if (this.said.route !== "stopped") [this.words, this.changing, this.via] = ["", false, undefined];
  });

  private take = ({ detail }: CustomEvent<Reading>) => {
    [this.words, this.via] = [detail.words, detail.via];
    this.querySelector<HTMLElement>("[name=text]")?.focus();
  };

  override render() {
    const { room } = this.context;
    if (room.phase === "ended" && room.talk.length === 0) return nothing;
    return card("Talk", html`
      ${room.talk.length > 0 ? html`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${room.talk.map((line) => bubble(room, line))}</ul></div>`
        : html`<p class="muted">Nobody has said anything yet. The agents talk here before they make plans.</p>`}
      ${room.phase === "ended" ? nothing : this.renderForm(room)}`);
  }

  private renderForm(room: Room) {
    const { said } = this;
    const canChange = room.phase === "make" || room.phase === "live";
    const changing = canChange && this.changing;
    return html`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>${changing ? "What has changed?" : "Message to the room"}
        <input name="text" required maxlength="500" autocomplete="off" ?readonly=${this.actions.busy("say")} .value=${live(this.words)} @input=${(event: Event) => (this.words = (event.target as HTMLInputElement).value)} /></label>
        <button class="primary" ?disabled=${this.actions.busy("say")}>${changing ? "Report" : "Send"}</button></div>
      ${changing ? html`<fieldset><legend>What does it affect?</legend><div class="choices">${room.needs.filter(({ status }) => status !== "replaced").map((need) =>
        html`<label class="choice"><input type="checkbox" name="need" value=${need.id} />${text(need.title)}</label>`)}</div></fieldset>` : nothing}
      <div class="actions">
        ${canChange ? html`<button type="button" aria-expanded=${changing} @click=${() => (this.changing = !changing)}>Report a change</button>` : nothing}
        <dd-room-reader voice .token=${this.context.seat.token} .model=${room.model} @reading=${this.take}></dd-room-reader></div>
      ${said?.route === "stopped" ? notice("warn", "This was not sent", text(said.stopped?.explain || said.reply)) : said?.reply ? html`<p class="muted" role="status">${text(said.reply)}</p>` : nothing}
      ${this.actions.error("say")}
    </form>`;
  }
}
