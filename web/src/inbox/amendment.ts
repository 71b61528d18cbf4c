// A vote on the constitution: its precedents, its texts, and the forms to propose one and to vote.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import type { DeliberaticConstitutionResult } from "../api/generated.js";
import { pathOf } from "../decisions/path.js";
import type { Ask } from "../decisions/wire.js";
import { count, names } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import "./amendment-text.js";
import { offer, radios, type Forms, type Option } from "./form.js";

interface Precedent {
  round: string;
  dissenter: string;
  summary?: { title: string; verdict: string; answer?: string; argued?: string; vindicated_by: string };
}

/** Precedents are absent before state-machine version 5. */
interface Amendment extends NonNullable<DeliberaticConstitutionResult["vote"]> {
  /** The hashes of the texts that the page shows. Nobody votes for another. */
  checked?: string[];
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

const amendmentOf = ({ context }: Ask) => context as unknown as Amendment;

const textCards = ({ texts, current_text: current = "" }: Amendment) =>
  texts?.map(({ author, hash, votes }) => card(html`Proposed by ${named(author)}`, [
    keyed(hash, html`<dd-amendment-text .author=${author} .hash=${hash} .current=${current}></dd-amendment-text>`),
    html`<p class="muted">${votes?.length ? text(`${names(votes)} voted for it.`) : "Nobody has voted for it yet."}</p>`,
  ]));

export function amendmentCard(ask: Ask) {
  const amendment = amendmentOf(ask);
  const { current_text: current, vindicated_dissents: vindicated = 0, precedents = [], version, needed, none } = amendment;
  const unlisted = vindicated - precedents.length;
  const rest = unlisted > 0 ? html`<p class="muted">${unlisted} not listed here.</p>` : nothing;
  return html`
    ${card(text(ask.title), html`<p>A text becomes version ${version} with the vote of ${count(needed, "operator")}.
      ${none?.length ? text(`${names(none)} voted for no change.`) : nothing}</p>`)}
    ${vindicated > 0 ? card("Vindicated dissents", [precedents.map(precedent), rest]) : nothing}
    ${textCards(amendment)}
    ${current ? card("Current text", html`<pre>${text(current)}</pre>`) : nothing}`;
}

export const amendmentForms: Forms<Ask> = {
  "deliberatic.vote": (moves, ask) => {
    const { texts, none, version, checked } = amendmentOf(ask);
    const options = (texts ?? [])
      .filter(({ hash }) => checked?.includes(hash) && moves.some(({ target }) => target === hash))
      .map(({ hash, author }): Option => [hash, html`The text by ${named(author)}`]);
    return {
      about: [version, texts, none, checked],
      fields: options.length > 0 ? radios("hash", "Which text?", options) : undefined,
      choices: [
        ...offer(moves, {
          label: "Vote for it", style: "primary", needs: { hash: "Choose a text." }, misleads: options.length === 0,
          body: (read) => ({ version, hash: read("hash") }),
        }),
        ...offer(moves, { label: "Vote for no change", body: () => ({ version }) }, "none"),
      ],
    };
  },
  "deliberatic.amend": (moves, ask) => {
    const { current_text: current = "", version } = amendmentOf(ask);
    const draft = current.replace(/^version: .*/m, `version: ${version}`);
    return {
      opener: "Propose a text",
      fields: html`<label>The new constitution<textarea name="text" class="mono" rows="10" .defaultValue=${draft}></textarea></label>`,
      choices: offer(moves, {
        label: "Put it to the vote", style: "primary", needs: { text: "Give the whole text." },
        body: (read) => ({ text: read("text") }),
      }),
    };
  },
};
