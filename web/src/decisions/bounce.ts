import { html, nothing } from "lit";
import { query } from "../api/index.js";
import "../ui/diff.js";
import { count, words } from "../ui/format.js";
import { badge, card } from "../ui/layout.js";
import { text } from "../ui/text.js";
import type { Standing } from "./status.js";
import type { BounceEntry, BounceView } from "./wire.js";

/** Reads the answers that are not known yet. An answer never changes. */
export async function fetchPasses(run: string, calls: number, known: BounceEntry[]): Promise<BounceEntry[]> {
  const all = [...known];
  while (all.length < calls) all.push(await query<BounceEntry>("bounce.entry", { run, call: all.length + 1 }));
  return all;
}

const endings: Record<string, string> = {
  converged: "The authors agree on the document below.",
  adjudicated: "The authors did not agree on everything. A third party settled the rest.",
  stuck: "The authors did not agree.",
  aborted: "The work on this document was stopped.",
};

export function bounceStanding({ turn, passes, outcome, reason }: BounceView): Standing {
  if (!turn) return { headline: endings[outcome ?? ""] ?? words(outcome ?? ""), more: reason };
  return {
    headline: `Waiting for ${turn.agent} to revise the document.`,
    more: `This is turn ${turn.pass} of ${passes}. The document is finished when a revision leaves no open notes. Work stops if an author misses the deadline.`,
  };
}

/** Splits off what an agent may append to the document. */
function cutAppendix(output: string): [document: string, appendix: string] {
  const at = [...output.matchAll(/^## (HUMAN SUMMARY|ADJUDICATION REPORT)[ \t]*$/gm)].at(-1)?.index;
  return at === undefined ? [output, ""] : [`${output.slice(0, at).trimEnd()}\n`, output.slice(at)];
}

/** The document after the last completed pass. */
export const latestDocument = (start: BounceEntry, passes: BounceEntry[]) => {
  const last = passes.findLast((entry) => entry.result?.completed);
  return last ? cutAppendix(last.action.body.output ?? "")[0] : (start.action.body.document ?? "");
};

function pass({ action, result }: BounceEntry, earlier: string) {
  if (!result) return nothing;
  const [later, appendix] = cutAppendix(action.body.output ?? "");
  return card(
    html`Turn ${result.pass}: ${text(result.agent)} <span class="muted">as ${text(result.role)}</span>`,
    html`${result.violations?.map((v) => html`<p class="toned bad">${words(v.type)}${v.detail ? html`: ${text(v.detail)}` : nothing}</p>`)}
      ${action.body.failure ? html`<p>${text(action.body.failure)}</p>` : html`<dd-diff fold label="Changes" .earlier=${earlier} .later=${later}></dd-diff>`}
      ${appendix ? html`<pre>${text(appendix)}</pre>` : nothing}`,
    html`<span class="row"><span class="muted">${count(result.resolved, "note")} resolved, ${result.added} added</span>${result.accepted ? badge("Accepted", "good") : badge("Rejected", "bad")}</span>`,
  );
}

export function bounceHistory(view: BounceView, start: BounceEntry, passes: BounceEntry[]) {
  const { task } = start.action.body;
  return html`${card(
    view.outcome ? "Final document" : "Current document",
    html`${task ? html`<p class="prose muted">${text(task)}</p>` : nothing}
      <pre>${text(view.outcome ? (view.document ?? "") : latestDocument(start, passes))}</pre>`,
    html`<span class="muted">${text(view.agents.join(" and "))}</span>`,
  )}
  ${passes.map((entry, i) => pass(entry, latestDocument(start, passes.slice(0, i))))}`;
}
