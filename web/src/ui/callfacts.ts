// Who asks for a call, and where: one line for everybody, and the rest for Technical details.
import { html, nothing } from "lit";
import { agentOf, isHooked, type NamedCall } from "./calltitle.js";
import { effectWords } from "./effects.js";
import { facts, section } from "./layout.js";
import { named } from "./named.js";
import { text } from "./text.js";

/** What the cluster itself knows about a request. */
export interface Requester {
  by?: string | undefined;
  owner?: string | undefined;
  rule?: { domain: string; version: number } | undefined;
}

/** The requester chooses this name, so it has a box that it cannot leave, and never precedes the person. */
const place = (preposition: string, name: string | undefined) =>
  name ? html`<span class="call-place">${preposition} <code class="clip">${text(name)}</code></span>` : nothing;

/** The person and the project, such as "From lee's agent in shop". A tool's name means little without its server. */
export function callFacts(call: NamedCall | undefined, { by, owner }: Requester) {
  const person = owner || by;
  return html`<span class="call-facts">
    ${person ? html`<span>From <b>${named(person)}</b>${owner ? "'s agent" : ""}</span>` : nothing}
    ${place("in", call?.held?.project ?? call?.held?.root)} ${call && !isHooked(call) ? place("on", call.server) : nothing}
  </span>`;
}

const runLink = (run: string) => html`<a href="#/activity?run=${encodeURIComponent(run)}">${text(run.slice(0, 8))}</a>`;

/** What the cluster knows of a call, and apart from that, what only its requester says. */
export function callDetails(call: NamedCall, { by, owner, rule }: Requester) {
  const { project, root, run, rule: heldBy } = call.held ?? {};
  const stated = (value: string | undefined) => value && text(value);
  return [
    facts([
      ["Requester", by && named(by)],
      ["Its owner", owner && named(owner)],
      ["Rule", rule && text(`${rule.domain}@${rule.version}`)],
    ]),
    section("Stated by the requester, and not checked", facts([
      ["Project", stated(project)],
      ["Directory", stated(root)],
      ["Program", stated(agentOf(call))],
      ["Run", run && runLink(run)],
      ["Held by", stated(heldBy)],
      ["Effects", effectWords(call) || "None stated, which does not make it safe"],
    ])),
  ];
}
