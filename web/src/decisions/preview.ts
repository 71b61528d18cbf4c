// What a change would do to a debate's standing. The state machine computes it, and this puts it into words.
import { html, nothing } from "lit";
import { ApiError, query } from "../api/index.js";
import { bar } from "../ui/charts.js";
import { names, number, shorten } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { inline } from "../ui/value.js";
import { quoted } from "./round.js";
import type { Tree } from "./tree.js";
import type { Explanation } from "./wire.js";

/** The parameters of deliberatic.preview. The form makes its actions from the same object. */
export interface Change {
  round: string;
  add?: "position" | "support" | "challenge" | "evidence";
  target?: string;
  answer?: unknown;
  facts?: unknown;
  evidence?: object[];
  withdraw: string[];
}

type Rankings = Record<"before" | "after", Explanation["ranking"]>;
export type Preview = Rankings | { failure: string };

/** A preview is advice, so a node that withholds it delays the person by no more than this. */
const patience = 4000;

export async function fetchPreview(change: Change): Promise<Preview> {
  try {
    return await query<Rankings>("deliberatic.preview", change, AbortSignal.timeout(patience));
  } catch (error) {
    return { failure: error instanceof ApiError ? error.message : "it took too long" };
  }
}

const strengthIn = (ranking: Rankings["after"], id: string) => ranking.find((s) => s.position === id)?.sigma_nano;

const leaders = (ranking: Rankings["after"]) =>
  ranking.filter((s) => s.sigma_nano === ranking[0]?.sigma_nano).map((s) => s.position);

function headline({ before, after }: Rankings, nameOf: (id: string) => string): string {
  const top = leaders(after);
  const [who, still] = [names(top.map(nameOf)), top.join() === leaders(before).join() ? "still " : ""];
  if (top.length === 0) return "No answer would be left.";
  if (after.length === 1) return `${who} would ${before.length === 1 ? still : ""}be the only answer.`;
  return `${who} would ${still}${top.length > 1 ? "be level" : "lead"}.`;
}

export function previewNotice(tree: Tree, change: Change, preview: Preview) {
  if ("failure" in preview) return notice("warn", "The node cannot say what this would change", text(preview.failure));
  const { before, after } = preview;
  const answerOf = (id: string) => (tree.get(id) ?? change).answer;
  const moved = after.filter((s) => s.sigma_nano !== strengthIn(before, s.position));
  const title = text(headline(preview, (id) => quoted(answerOf(id), 40)));
  if (moved.length === 0 && after.length === before.length) {
    return notice("neutral", title, "By itself this changes no strength, but it may convince others.");
  }
  const backfires = moved.some((s) => {
    const direction = Math.sign(s.sigma_nano - (strengthIn(before, s.position) ?? 0));
    return change.add === "evidence" && direction === -tree.sideOf(change.target, s.position);
  });
  const top = Math.max(1e9, ...after.map((s) => s.sigma_nano));
  const rows = after.filter((s, i) => i < 2 || moved.includes(s)).map((s) => {
    const was = moved.includes(s) ? strengthIn(before, s.position) : undefined;
    return html`<div>${text(shorten(inline(answerOf(s.position)), 40))}</div>
      ${bar([[s.sigma_nano, moved.includes(s) ? "accent" : "neutral"]], top)}
      <span>${was === undefined ? nothing : `${number(was / 1e9)} → `}${number(s.sigma_nano / 1e9)}</span>`;
  });
  const meters = html`<div class="meters">${rows}</div>`;
  return backfires ? notice("warn", html`This weakens your argument. ${title}`, meters) : notice("neutral", title, meters);
}
