// Why a debate ended as it did, and what its proof rests on.
import { html, nothing } from "lit";
import type { Checked } from "../proof/check.js";
import { count } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { text } from "../ui/text.js";
import type { Explanation } from "./wire.js";

/** The node writes these sentences, and no proof covers them. So they stand apart from the verified result. */
export function whyCard(explained: Explanation | undefined) {
  if (!explained?.summary) return nothing;
  const sentences = explained.summary.map((sentence) => html`<p class="prose">${text(sentence)}</p>`);
  return card("Why", sentences, html`<span class="muted">In one node's words</span>`);
}

export function reviewCard(checked: Checked | undefined) {
  if (!checked?.reviewReason) return nothing;
  return card("The reviewer's reason", html`<p class="prose">${text(checked.reviewReason)}</p>`);
}

/** Both values come from the verifier, and never from the node's view of the round. */
export function roundProof({ certificate, evidenceRoot }: Checked) {
  const certifiers = certificate && `${certificate.signers.length} of ${count(certificate.voters, "node")}`;
  return html`${certifiers ? html`<p>${certifiers} certified the count with the PBFT protocol.</p>` : nothing}
    ${evidenceRoot
      ? html`<p class="prose">Evidence root, the debate's fingerprint, recomputed here:<br /><code>${evidenceRoot}</code></p>`
      : nothing}`;
}
