// What has been reported about an ended debate, or else who can report it.
import { html, nothing } from "lit";
import { current } from "../identity/index.js";
import { text } from "../ui/text.js";
import type { Decision } from "./decision.js";
import { quoted } from "./round.js";

export function hindsight(d: Decision) {
  if (d.kind !== "deliberatic" || !d.ended) return nothing;
  const { learned } = d.view.state;
  if (learned) {
    const what = learned.answer === undefined ? "how the answers turned out" : `that ${quoted(learned.answer, 60)} proved right`;
    return html`<p class="muted">It has since been reported ${text(what)}.</p>`;
  }
  if (d.call || !d.view.round.participants.some(({ id }) => id === current()?.id)) return nothing;
  const who = [...(d.view.round.reviewers ?? []), "your operator"].join(" or ");
  return html`<p class="muted">You took part, so only others can report what proves right. Ask ${text(who)}.</p>`;
}
