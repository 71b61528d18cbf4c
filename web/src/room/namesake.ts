// Somebody whose name got a number may have joined twice, and would then take a friend's seat.
import { html, nothing } from "lit";
import { navigate } from "../router.js";
import { text } from "../ui/text.js";
import { actionButton, nameOf, post, turn, type Context } from "./context.js";
import { me, present } from "./outline.js";
import { forgetSeat, keepSeat, pathOf } from "./seats.js";

/** What the node compares of a name. */
const look = (name: string) => name.normalize("NFKC").replace(/[\p{C}\p{Z}\p{DI}]/gu, "").toLowerCase();

export function namesake(context: Context) {
  const { room, seat, actions } = context;
  const first = present(room).find(({ label }) => look(label) === look(seat.typedName ?? ""));
  if (!first || first.you || me(room)?.joined_as || room.phase === "ended") return nothing;
  const leave = async () => {
    await post(context, "/v1/room/leave");
    forgetSeat(seat);
    navigate(`${pathOf({ ...seat, participant: first.seat })}?twice`, true);
  };
  const stay = () => Promise.resolve(keepSeat(Object.assign(seat, { typedName: undefined })));
  return turn(html`Somebody called ${text(first.label)} is here already`, html`
    <p>So you are ${nameOf(room, room.mine.seat)}. If you joined before, give up this second place and go back to your first.</p>${actions.error("namesake")}
    <div class="actions">${actionButton(context, "namesake", "That is me", leave)}${actionButton(context, "namesake", "I am somebody else", stay)}</div>`);
}
