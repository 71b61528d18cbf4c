import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import { connection } from "../api/nodes.js";
import { Component } from "../ui/component.js";
import { count } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { call } from "./api.js";
import { ownPhone, phoneLink } from "./contact.js";
import { actionButton, avatar, panelButton, post, stateBadge, stepButton, type Context } from "./context.js";
import { linkField, loopbackWarning } from "./copy.js";
import { absent, canAnswer, me, organizes, present } from "./outline.js";
import { renameButton, renameForm } from "./renaming.js";
import { seatLink } from "./seats.js";
import type { Member, Room } from "./types.js";

/** A longer list starts with only those who are awaited or have shared a number. The plan names everybody. */
const shortList = 4;

const duties = { answer: "answer", charter: "agree", time: "pick a time", plan: "agree", job: "agree" };

const personAt = (room: Room, member: Member) => room.overview.people.find(({ seat }) => seat === member.seat);

function standing(room: Room, member: Member) {
  const person = personAt(room, member);
  if (!person) return nothing;
  if (person.awaited) return stateBadge(`yet to ${duties[person.awaited]}`, "warn");
  if (person.waiting) return stateBadge("waiting list");
  if (person.coming === "no") return stateBadge("not coming");
  return person.answered ? stateBadge("answered", "good") : stateBadge("no answer");
}

const notes = (room: Room, member: Member) => [
  member.you && "you", member.owner && "organizer", member.kind !== "person" && !member.label.endsWith(")") && member.kind, room.pack && member.role,
  member.joined_as && `joined as ${member.joined_as}`,
  member.reissued && `the organizer made ${count(member.reissued, "new link")} for them`,
].filter(Boolean).join(" · ");

/** Who is in the room, and what the owner can do about somebody who is silent, locked out or unwanted. */
@customElement("dd-room-people")
export class People extends Component {
  @property({ attribute: false }) context!: Context;
  /** The links that the owner has made, by seat. They are never stored. */
  @state() private links: Record<string, string> = {};
  @state() private showsAll = false;

  private async reissue({ seat: participant, label }: Member) {
    if (!confirm(`Make a new link for ${plain(label)}? Their old one stops working, and everybody sees that you did this.`)) return;
    const { seat } = this.context;
    const { token } = await call<{ token: string }>("/v1/room/reissue", { token: seat.token, body: { seat: participant } });
    this.links = { ...this.links, [participant]: seatLink({ room: seat.room, hostKey: seat.hostKey, participant, token }, connection().origin) };
  }

  private async release({ seat }: Member) {
    const { context } = this;
    await post(context, "/v1/room/release", { seat });
    // A full room that has not begun would wait for somebody else to take the seat.
    const { room } = context;
    if (room.begin.can && !room.open_ended && absent(room) === 0) await post(context, "/v1/room/begin");
    context.show("");
  }

  private async expel({ seat, label }: Member) {
    if (confirm(`Remove ${plain(label)}? They lose their jobs and can no longer open the room.`)) await post(this.context, "/v1/room/remove", { seat });
  }

  override render() {
    const { room } = this.context;
    const all = present(room).filter(({ kind }) => kind !== "device");
    const shown = this.showsAll || all.length <= shortList ? all : all.filter((member) => {
      const person = personAt(room, member);
      return person?.awaited || person?.phone || member.reissued;
    });
    const rows = repeat(shown, ({ seat }) => seat, (member) => this.renderMember(member));
    const expected = room.open_ended ? 0 : absent(room);
    const body = html`<ul class="rows" ?hidden=${shown.length === 0}>${rows}</ul>
      <div class="actions">
        <button class="small" ?hidden=${shown.length === all.length} @click=${() => (this.showsAll = true)}>
          Show all ${all.length}</button>
        ${renameButton(this.context, me(room))}${ownPhone(this.context)}</div>
      ${renameForm(this.context)}`;
    return card("People", body, expected > 0 ? html`<span class="muted">${expected} still to join</span>` : undefined);
  }

  private renderMember(member: Member) {
    const { context } = this;
    const { room } = context;
    const panel = `person ${member.seat}` as const;
    const phone = personAt(room, member)?.phone;
    const managed = organizes(room) && !member.you && ["person", "agent"].includes(member.kind);
    return html`<li aria-label=${plain(member.label)}>${avatar(room, member.seat)}
      <span class="grow"><strong>${text(member.label)}</strong> ${standing(room, member)}<small>${text(notes(room, member))}</small>
        ${phone && phoneLink(phone)}</span>
      ${managed ? panelButton(context, panel, "Options", { style: "quiet", about: plain(member.label) }) : nothing}
      ${managed && context.panel === panel ? this.renderSteps(member, panel) : nothing}</li>`;
  }

  private renderSteps(member: Member, name: string) {
    const { context } = this;
    const [link, who] = [this.links[member.seat], plain(member.label)];
    return html`<div class="stack tight below" tabindex="-1" data-panel>
      ${renameButton(context, member)}
      ${member.state === "late" ? nothing : html`${actionButton(context, name, `Go on without ${who}`, () => this.release(member))}
        <small class="muted">They can still read along, and join in again.</small>`}
      ${link ? [linkField(`Send this only to ${who}`, link), loopbackWarning(link)]
        : member.kind === "person" ? actionButton(context, name, `Make a new link for ${who}`, () => this.reissue(member)) : nothing}
      ${actionButton(context, name, `Remove ${who}`, () => this.expel(member), { style: "danger" })}${context.actions.error(name)}</div>`;
  }
}

/** Only a cluster that takes no late answers yet needs this step. */
export const following = (context: Context) =>
  context.room.phase === "ended" || canAnswer(context.room) || me(context.room)?.state !== "late" ? nothing
  : card("The others went on without you", html`<p>You can read along and chat. To have a say and take a job, join in.</p>${context.actions.error("rejoin")}
    <div class="actions">${stepButton(context, "rejoin", "Count me in", "/v1/room/rejoin", {}, { style: "primary" })}</div>`);
