// The pages of rooms. They load when first opened, and need no sign-in.
import { html } from "lit";
import { clusterId } from "../api/nodes.js";
import { loadCatalog } from "../catalog/index.js";
import { navigate } from "../router.js";
import { emptyState, pageHeader } from "../ui/layout.js";
import "./join.js";
import "./lobby.js";
import "./page.js";
import { findSeat, keepSeat, pathOf } from "./seats.js";
import { styles } from "./styles.js";

if (styles.styleSheet) document.adoptedStyleSheets.push(styles.styleSheet);

// The list of members and the renderer must be here before this node fails. Their users report a failure.
void Promise.allSettled([clusterId(), loadCatalog()]);

export const lobbyPage = () => html`<dd-room-lobby></dd-room-lobby>`;

export const joinPage = (code: string) => html`<dd-room-join .code=${code}></dd-room-join>`;

/** A seat's link brings its token. That never replaces a seat that the browser holds, and it leaves the address bar at once. */
export function roomPage(room: string, participant: string, query: URLSearchParams) {
  const [token, hostKey] = [query.get("token"), query.get("host")];
  const seat = findSeat(room, participant) ?? (token && hostKey ? keepSeat({ room, participant, token, hostKey }) : undefined);
  if (seat && token) navigate(pathOf(seat), true);
  if (seat) return html`<dd-room .seat=${seat}></dd-room>`;
  return html`${pageHeader("Room")}${emptyState("key", "This browser has no seat in this room",
    html`This address works only in the browser that joined. Ask for the room's link or code, and <a href="#/rooms">join with it</a>.`)}`;
}
