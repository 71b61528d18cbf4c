// The fields with which an approver accepts an offer, or a part of it.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isHooked } from "../ui/calltitle.js";
import { text } from "../ui/text.js";
import type { ToolCall } from "../ui/toolcall.js";
import { describeScope, scopeList } from "./scope.js";
import { spansOf, type Scope, type StandingApproval } from "./standing.js";

/** What a person has chosen of an offer. */
export interface Extent {
  /** One of the offer's narrower proposals, or "offered". */
  kind: string;
  /** The indexes of its scopes that are left out. */
  without: number[];
}

export const wholeOffer: Extent = { kind: "offered", without: [] };

const proposed = (offer: StandingApproval, { kind }: Extent) => offer.narrower?.find((n) => n.kind === kind)?.scopes ?? offer.scopes;

/** The scopes that the person sees and signs. */
export const chosenScopes = (offer: StandingApproval, extent: Extent): Scope[] => proposed(offer, extent).filter((_, i) => !extent.without.includes(i));

function labelOf(kind: string, { tool, parts = [] }: StandingApproval): string {
  if (kind === "offered") return "As offered";
  if (kind === "similar") return "These words and any more";
  if (tool !== "shell" || parts[0]?.named) return "Only exactly these paths";
  return parts.length > 1 ? "Only exactly these commands" : "Only exactly this command";
}

function breadthFields(offer: StandingApproval, extent: Extent, change: (to: Extent) => void) {
  if (!offer.narrower?.length) return nothing;
  return html`<fieldset class="spans"><legend>Which calls</legend>
    ${["offered", ...offer.narrower.map((n) => n.kind)].map((kind) => html`<label class="choice">
      <input type="radio" name="breadth" .checked=${live(kind === extent.kind)} @change=${() => change({ kind, without: [] })} /><span>${labelOf(kind, offer)}</span>
    </label>`)}
  </fieldset>`;
}

/** An offer that was made before state-machine version 4 has no parts, and can only be accepted whole. */
function scopeFields(offer: StandingApproval, extent: Extent, change: (to: Extent) => void) {
  const scopes = proposed(offer, extent);
  if (!offer.parts || scopes.length < 2) return scopeList({ ...offer, scopes });
  const { kind, without } = extent;
  const toggle = (i: number) => change({ kind, without: without.includes(i) ? without.filter((other) => other !== i) : [...without, i] });
  return html`<ul class="scopes optional" aria-label="Scope">${scopes.map((scope, i) => html`<li><label class="choice">
    <input type="checkbox" .checked=${live(!without.includes(i))} @change=${() => toggle(i)} /><span>${describeScope(offer.tool, scope)}</span>
  </label></li>`)}</ul>`;
}

/** What a standing approval does not cover, and what it does not notice. */
function caveats(offer: StandingApproval, call: ToolCall | undefined) {
  const fromHook = call && (isHooked(call) || /^(mcp|agent):/.test(call.tool));
  return html`${offer.tool === "shell" && !offer.scopes[0]?.named
    ? html`<p class="toned warn">What such a command does can change with the project's files, such as its scripts and tests. Its context is not compared.</p>
      <p>Forms that are known to do more, such as a forced push, are not covered unless they are listed.</p>`
    : nothing}
  ${fromHook ? html`<p>Later calls still meet the agent's own prompts and sandbox.</p>` : nothing}`;
}

/** The whole offer and the shortest time are chosen at first. */
export function offerFields(offer: StandingApproval, call: ToolCall | undefined, extent: Extent, change: (to: Extent) => void) {
  return html`<section class="stack tight offer" aria-label="Allow calls like this" tabindex="-1">
    <h2>Allow calls like this</h2>
    ${breadthFields(offer, extent, change)}
    <p>Without asking again, <strong>${text(offer.gate)}</strong> may use the tool <strong>${text(offer.tool)}</strong> on <strong>${text(offer.server)}</strong> for:</p>
    ${scopeFields(offer, extent, change)}
    ${caveats(offer, call)}
    <fieldset class="spans"><legend>For how long</legend>
      ${spansOf(offer).map((span, i) => html`<label class="choice"><input type="radio" name="span" .value=${span.label} ?checked=${i === 0} /><span>${span.label}</span></label>`)}
    </fieldset>
    <p class="muted">It takes effect only if every approver of this call chooses it. The narrowest choice holds, and you can revoke it at any time.</p>
  </section>`;
}
