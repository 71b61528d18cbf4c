// The push for which a git server has a person ask: handover.Push in Go. The server checks all that it says.
import { html, nothing } from "lit";
import { conform, isAbsent, refName } from "./change.js";
import { names, shorten } from "./format.js";
import { badge, card, facts, notice } from "./layout.js";
import { text } from "./text.js";

const shape = { repository: "", server: "", updates: [{ ref: "", old: "", new: "" }] };

type Push = typeof shape;

/** It is undefined for a proposal with any other field, which must be shown as it was sent. */
export function readPush(proposal: unknown): Push | undefined {
  const push = conform(proposal, shape) as Push | undefined;
  return push?.repository && push.updates.length > 0 ? push : undefined;
}

/** Deletions come first, because a row can cut a title short. */
export function pushTitle({ repository, updates }: Push): string {
  const refs = (deleted: boolean) =>
    names(updates.filter((u) => isAbsent(u.new) === deleted).map((u) => shorten(refName(u.ref), 80)));
  const [gone, moved] = [refs(true), refs(false)];
  const what = gone ? `Delete ${gone}${moved && `, and push to ${moved}`}` : `Push to ${moved}`;
  return `${what} at ${shorten(repository, 80)}`;
}

function updateView(u: Push["updates"][number]) {
  const commit = (id: string) => (isAbsent(id) ? undefined : html`<code>${text(id)}</code>`);
  return html`<p class="change-ref">
      <strong>${text(refName(u.ref))}</strong>
      ${isAbsent(u.new) ? badge("Deleted", "bad") : isAbsent(u.old) ? badge("New") : nothing}
    </p>
    ${facts([["Before", commit(u.old)], ["After", commit(u.new)]])}`;
}

export const pushCard = ({ repository, server, updates }: Push) =>
  card("The push", [
    facts([["Repository", text(repository)], ["Server", server && text(server)]]),
    updates.map(updateView),
    notice("neutral", "Read the commits in your own clone", "This request does not say which it adds or removes."),
  ]);
