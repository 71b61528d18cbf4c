// The pages of rooms. They load when first opened, and need no sign-in.
import { html } from "lit";
import { clusterId } from "../api/nodes.js";
import { loadCatalog } from "../catalog/index.js";
import { navigate } from "../router.js";
import { emptyState, pageHeader } from "../ui/layout.js";
import { call, statusOf } from "./api.js";
import { continueAs, wayBack } from "./join.js";
import "./lobby.js";
import { overviewStyles } from "./overview.js";
import "./page.js";
import { allSeats, findSeat, keepSeat, pathOf, type Seat } from "./seats.js";
import { startStyles } from "./start-styles.js";
import { styles } from "./styles.js";

document.adoptedStyleSheets.push(...[overviewStyles, styles].flatMap(({ styleSheet }) => styleSheet ?? []));
if (startStyles.styleSheet) document.adoptedStyleSheets.push(startStyles.styleSheet);

// The list of members and the renderer must be here before this node fails. Their users report a failure.
void Promise.allSettled([clusterId(), loadCatalog()]);

export const lobbyPage = () => html`<dd-room-lobby></dd-room-lobby>`;

export const joinPage = (code: string) => html`<dd-room-join .code=${code}></dd-room-join>`;

const refusalOf = (token: string) => call("/v1/rooms", { token }).then(() => "none", statusOf);

/** A link replaces a token that the browser holds only if that has ended and the new one works. The pinned host key stays. */
async function adopt(linked: Seat): Promise<Seat> {
  const held = findSeat(linked.room, linked.participant);
  if (!held) return keepSeat(linked);
  const reissued = held.token !== linked.token && (await refusalOf(held.token)) === 401 && (await refusalOf(linked.token)) === "none";
  return reissued ? keepSeat({ ...held, token: linked.token }) : held;
}

/** A seat's link brings its token, which then leaves the address bar. */
export async function roomPage(room: string, participant: string, query: URLSearchParams) {
  const [token, hostKey] = [query.get("token"), query.get("host")];
  const seat = token && hostKey ? await adopt({ room, participant, token, hostKey, linkSaved: true }) : findSeat(room, participant);
  if (seat && token) navigate(pathOf(seat), true);
  if (seat) return html`<dd-room .seat=${seat}></dd-room>`;
  if (query.has("twice")) {
    return html`${pageHeader("Get back in")}${emptyState("key", "Your second place is free again",
      html`<p>Use the browser in which you first joined, or open “Your own link” if you saved it there.</p><p>If you have neither, ask the organizer to make you a new link, under People.</p>`)}`;
  }
  return html`${pageHeader("Room")}${continueAs(allSeats().filter((held) => held.room === room))}${emptyState("key", "This address works only in the browser that joined",
    html`<p>${wayBack}</p><p>New here? Ask for the room's link or code, and <a href="#/rooms">join with it</a>.</p>`)}`;
}
