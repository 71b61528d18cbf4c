// What a standing approval covers, in plain words.
import { html, nothing } from "lit";
import { names } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import { spansOf, type Scope, type StandingApproval } from "./standing.js";

/** Each word or path in a box of its own. One that is empty, or has spaces or quotes, is written as a JSON string. */
const boxes = (all: string[]) => all.map((word) => html` <code class="word">${text(/^[^\s"]+$/.test(word) ? word : JSON.stringify(word))}</code>`);

function describe(name: string, { words = [], prefix = false, named = false, paths = [] }: Scope) {
  const tool = named ? "" : name; // an MCP server can have a tool named shell
  const within = paths.length > 0 ? html` within${boxes(paths)}` : nothing;
  if (words.length === 0 && paths.length === 0) return html`Every call of this tool, with <strong>any arguments</strong>`;
  if (tool === "shell" && words.length > 0) return html`${prefix ? "Commands that begin with" : "Exactly the command"}${boxes(words)}${within}`;
  if (tool === "shell" && prefix) return html`<strong>Any command</strong>${within}`;
  if (tool === "fetch" && paths.length === 0) return html`Requests to${boxes(words)}${prefix ? html`, together with <strong>any other host</strong>` : nothing}`;
  if (words.length === 0 && (tool === "read" || tool === "edit")) return html`${tool === "read" ? "Reading" : "Changing"} any file${within}`;
  if (words.length === 0) return html`Calls whose paths are${within}`;
  return html`Calls with the path ${words.length === 1 ? "argument" : "arguments"}${boxes(words)}${prefix ? " and any others" : nothing}${within}. All other arguments are free.`;
}

export const scopeList = ({ tool, scopes }: StandingApproval) => html`<ul class="scopes" aria-label="Scope">${scopes.map((scope) => html`<li>${describe(tool, scope)}</li>`)}</ul>`;

/** The fields with which an approver accepts an offer. The narrowest time is chosen at first. */
export function offerFields(offer: StandingApproval) {
  return html`<section class="stack tight offer" aria-label="Allow calls like this" tabindex="-1">
    <h2>Allow calls like this</h2>
    <p>Without asking again, <strong>${text(offer.gate)}</strong> may use the tool <strong>${text(offer.tool)}</strong> on <strong>${text(offer.server)}</strong> for:</p>
    ${scopeList(offer)}
    ${offer.tool === "shell" ? html`<p class="toned warn">What such a command does can change with the project's files, such as its scripts and tests. Its context is not compared.</p>` : nothing}
    <fieldset class="spans"><legend>For how long</legend>
      ${spansOf(offer).map((span, i) => html`<label class="choice"><input type="radio" name="span" .value=${span.label} ?checked=${i === 0} /><span>${span.label}</span></label>`)}
    </fieldset>
    <p class="muted">It takes effect only if every approver of this call chooses it. The narrowest choice holds, and you can revoke it at any time.</p>
  </section>`;
}

/** Says on a decision's page that it has given a standing approval. */
export const givenNotice = (given: StandingApproval) =>
  notice("accent", "Calls like this are allowed", html`<div class="stack tight">${scopeList(given)}
    <p>Given by ${text(names(given.approved_by ?? []))}${given.run ? ", for one run" : ""}; ${timeLeft(given.expires_ms)}. <a href="#/standing">See or revoke it</a></p></div>`);
