// What the inbox shows about a vote on the constitution: its precedents, the text in force and the ballot.
import { html, nothing } from "lit";
import { pathOf } from "../decisions/path.js";
import type { Ask } from "../decisions/wire.js";
import { card, facts } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { fields } from "../ui/value.js";

interface Precedent {
  round: string;
  dissenter: string;
  summary?: { title: string; verdict: string; answer?: string; argued?: string; vindicated_by: string };
}

/** These are absent before state-machine version 5. */
interface Amendment {
  current_text?: string;
  vindicated_dissents?: number;
  precedents?: Precedent[];
}

const precedent = ({ round, dissenter, summary }: Precedent) => html`
  <h3><a href="#${pathOf("deliberatic", round)}">${text(summary?.title ?? "An archived or erased round")}</a></h3>
  ${facts([
    ["Verdict", summary && text(summary.verdict)],
    ["Dissenter", named(dissenter)],
    ["Their answer", summary?.answer && text(summary.answer)],
    ["Argued", summary?.argued && html`<pre>${text(summary.argued)}</pre>`],
    ["Vindicated by", summary && named(summary.vindicated_by)],
  ])}`;

export function amendmentCard({ title, context = {} }: Ask) {
  const { current_text: current, vindicated_dissents: count = 0, precedents = [], ...ballot } = context as Amendment;
  const unlisted = count > precedents.length ? html`<p class="muted">${count - precedents.length} not listed here.</p>` : nothing;
  return html`
    ${card(text(title), fields(ballot))}
    ${count > 0 ? card("Vindicated dissents", [precedents.map(precedent), unlisted]) : nothing}
    ${current ? card("Current text", html`<pre>${text(current)}</pre>`) : nothing}`;
}
