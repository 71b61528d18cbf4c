// What has been reported about an ended debate, or else who can report it.
import { html, nothing } from "lit";
import { query } from "../api/index.js";
import { current } from "../identity/index.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import type { Decision } from "./decision.js";
import { quoted } from "./round.js";
import type { RoundView } from "./wire.js";

export type Learned = RoundView["state"]["learned"];

export const fetchLearned = async (round: string) => (await query<RoundView>("deliberatic.get", { round })).state.learned;

export function outcomeNotice(d: Decision, learned: Learned) {
  if (d.kind !== "deliberatic" || !learned) return nothing;
  const result = learned.results?.find(({ position }) => position === d.view.verdict?.winner);
  const title = result ? `This answer proved ${result.right ? "right" : "wrong"}` : "An outcome was reported";
  const what = learned.answer === undefined ? "how answers turned out" : `that ${quoted(learned.answer, 60)} proved right`;
  return notice(result && !result.right ? "warn" : "neutral", title,
    text(`It has since been reported ${what}. The proof does not cover this report.`));
}

export function whoReports(d: Decision) {
  if (d.kind !== "deliberatic" || !d.ended) return nothing;
  if (d.call || !d.view.round.participants.some(({ id }) => id === current()?.id)) return nothing;
  const who = [...(d.view.round.reviewers ?? []), "your operator"].join(" or ");
  return html`<p class="muted">You took part, so only others can report what proves right. Ask ${text(who)}.</p>`;
}
