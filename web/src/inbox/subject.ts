// What the inbox shows about a request whose subject is not a decision.
import { html, nothing } from "lit";
import { earlierDecisions } from "../decisions/earlier.js";
import { pathOf } from "../decisions/path.js";
import type { Ask } from "../decisions/wire.js";
import { callDetails, callFacts } from "../ui/callfacts.js";
import { card, facts, notice, technical } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { pushCard, readPush } from "../ui/push.js";
import { text } from "../ui/text.js";
import { callArguments, callTitle, readToolCall } from "../ui/toolcall.js";
import { fields, isObject } from "../ui/value.js";
import { changeCard, resetCard } from "./domain.js";
import type { Request } from "./requests.js";

/** An emergency outlasts its round, so the row itself says what is known. */
function emergencyCard({ subject, context = {} }: Ask) {
  const { declaredBy = "", proposerId = "", domain = "", reason } = context as Record<string, string | undefined>;
  const [call, push] = [readToolCall(context.action), readPush(context.action)];
  return card("Emergency", [
    notice("bad", html`${named(declaredBy)} has allowed this alone, without the approvals of its rule`, "It stays in every member's inbox until it is acknowledged."),
    facts([["Reason", reason && text(reason)], ["Requested by", named(proposerId)], ["Domain", text(domain)], ["Call", call && callTitle(call)]]),
    call ? [callFacts(call, {}), callArguments(call, earlierDecisions(call, proposerId)), technical(callDetails(call, {}))]
      : push ? pushCard(push) : isObject(context.action) ? fields(context.action) : nothing,
    html`<p><a href="#${pathOf("agora", subject)}">The round and its proof</a></p>`,
  ]);
}

const cards = new Map([
  ["registry.set_domain", changeCard], ["registry.withdraw_domain", resetCard], ["agora.acknowledge", emergencyCard],
]);

export function subjectCard({ title, asks: [ask] }: Request) {
  return (ask && cards.get(ask.kind)?.(ask)) ?? card(text(title), fields(ask?.context ?? {}));
}
