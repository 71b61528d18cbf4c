// The call that a verified event is about. A proof has only its hash, so the call is shown only if it has that hash.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { canonical } from "../api/index.js";
import { fetchDecision, isKind } from "../decisions/decision.js";
import { earlierDecisions } from "../decisions/earlier.js";
import { current } from "../identity/index.js";
import { callFacts } from "../ui/callfacts.js";
import { agentOf } from "../ui/calltitle.js";
import { Component } from "../ui/component.js";
import { dropZone } from "../ui/files.js";
import { card, facts, loading, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { pushCard, readPush } from "../ui/push.js";
import { text } from "../ui/text.js";
import { callArguments, callTitle, readToolCall } from "../ui/toolcall.js";
import { fields, isObject } from "../ui/value.js";
import { sha256 } from "./check.js";

/** All that a proof says about what was decided. */
export interface Named {
  cluster: string;
  /** The type and the subject of the event. */
  type: string;
  subject: string;
  requester: string;
  callHash: string;
  /** The hash of a call's server, tool and arguments alone. */
  contentHash?: string | undefined;
  /** The call, if the event has it. */
  call?: unknown;
}

/** No call is larger, even with indentation. */
const maxFileSize = 16 << 20;

/** Returns the part of a value that one of the hashes covers. */
async function matching(value: unknown, { callHash, contentHash }: Named): Promise<object | undefined> {
  if (!isObject(value)) return undefined;
  if ((await sha256(canonical(value))) === callHash) return value;
  const content = { server: value.server ?? null, tool: value.tool ?? null, arguments: value.arguments ?? null };
  return (await sha256(canonical(content))) === contentHash ? { type: "tool_call", id: "", ...content } : undefined;
}

/** A node is asked only by somebody who is signed in to the proof's own cluster. */
async function lookUp(named: Named): Promise<object | false> {
  const [kind = ""] = named.type.split(".");
  const askable = isKind(kind) && current()?.cluster === named.cluster;
  const fetched = askable ? await fetchDecision(kind, named.subject).catch(() => undefined) : undefined;
  return (await matching(named.call ?? fetched?.proposal, named)) ?? false;
}

/** A call or another proposal that has been verified. */
export function provenCall(proposal: object, requester: string) {
  const call = readToolCall(proposal);
  const push = readPush(proposal);
  if (push) return pushCard(push);
  if (!call) return card("What was decided", fields(proposal as Record<string, unknown>));
  return card(callTitle(call), [
    callFacts(call, { by: requester }),
    callArguments(call, earlierDecisions(call, requester, false)),
    facts([
      ["Tool", html`${text(call.tool)} on ${text(call.server)}`],
      ["Program", agentOf(call) && text(agentOf(call))],
      ["Why it was held", call.reason && text(call.reason)],
    ]),
  ]);
}

/** Its subject never changes. */
@customElement("dd-proven-call")
export class ProvenCall extends Component {
  @property({ attribute: false }) named: Named | undefined;
  @state() private chosen: { name: string; call?: object | undefined } | undefined;
  private found = new Loader(this, async () => ({ call: this.named && (await lookUp(this.named)) }));

  private async choose(file: File, named: Named) {
    const read = async () => matching(file.size <= maxFileSize && JSON.parse(await file.text()), named);
    this.chosen = { name: file.name, call: await read().catch(() => undefined) };
  }

  override render() {
    const { named, chosen } = this;
    if (!named || !(this.found.value ?? this.found.error)) return loading("Looking for the call…");
    const call = chosen?.call ?? this.found.value?.call;
    if (call) return provenCall(call, named.requester);
    const hint = "From the button Download the call on its page, or as JSON with server, tool and arguments";
    return card("What was decided", html`
      <p>The proof has only its hash, <code class="prose">${text(named.callHash)}</code>.</p>
      ${chosen ? notice("bad", html`${text(chosen.name)} is not what was decided`, "It does not have that hash.") : nothing}
      ${dropZone("Choose or drop the call", hint, (file) => void this.choose(file, named))}`);
  }
}
