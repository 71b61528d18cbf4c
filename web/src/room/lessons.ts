import { html, nothing, type PropertyValues } from "lit";
import { customElement, property } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { Loader } from "../ui/loader.js";
import { prose, text } from "../ui/text.js";
import { call } from "./api.js";
import { fold, type Context } from "./context.js";
import { labelOf } from "./outline.js";
import { allSeats, type Seat } from "./seats.js";

/** Only a lesson has an id. The other skills are instructions for agents. */
interface Skill { id?: string; title: string; text: string }

/** As many as POST /v1/skills takes. */
const maxEarlier = 64;

/** Several seats in one room belong to several people who share the browser, so there the name must match. */
function earlierTokens(me: Seat, name: string) {
  const seats = allSeats();
  const alone = ({ room }: Seat) => seats.filter((seat) => seat.room === room).length <= 1;
  const own = (seat: Seat) => (alone(me) && alone(seat)) || seat.name === name;
  return seats.filter((seat) => seat.room !== me.room && own(seat)).slice(0, maxEarlier).map((seat) => seat.token);
}

/** A lesson's Markdown without its opening comment and its title. */
const bodyOf = (lesson: Skill) => lesson.text.replace(/^\s*<!--.*?-->/s, "").replace(/^# .*$/m, "").trim();

/** The lessons that earlier rooms of the same pack left to this person, and this room's once it has ended. */
@customElement("dd-room-lessons")
export class Lessons extends Component {
  @property({ attribute: false }) seat!: Seat;
  @property({ attribute: false }) name = "";
  @property({ attribute: false }) ended = false;
  private lessons = new Loader(this, async () => {
    const body = { earlier: earlierTokens(this.seat, this.name) };
    const { skills } = await call<{ skills: Skill[] }>("/v1/skills", { token: this.seat.token, body });
    return skills.filter((skill) => skill.id).reverse();
  });

  override willUpdate(changed: PropertyValues) {
    if (this.hasUpdated && changed.size > 0) this.lessons.reload();
  }

  override render() {
    const { value = [] } = this.lessons;
    if (value.length === 0) return nothing;
    return fold(
      this.ended ? "Lessons for next time" : "Lessons from earlier rooms",
      value.map((lesson) => html`<h2>${text(lesson.title)}</h2><p class="prose">${prose(bodyOf(lesson))}</p>`),
    );
  }
}

/** Lessons pass only between rooms of one pack. */
export function lessons({ room, seat }: Context) {
  if (!room.pack) return nothing;
  const name = labelOf(room, seat.participant);
  return html`<dd-room-lessons .seat=${seat} .name=${name} .ended=${room.phase === "ended"}></dd-room-lessons>`;
}
