import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { onlyRejection } from "../decisions/acp.js";
import { outlivesNo } from "../decisions/agora.js";
import type { Decision } from "../decisions/decision.js";
import { evidenceFields, evidenceOf, takesEvidence } from "../decisions/evidence.js";
import type { Ask } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import { shorten } from "../ui/format.js";
import { plain, text } from "../ui/text.js";
import { inline, isObject } from "../ui/value.js";
import { changeForm, resetForm } from "./domain.js";

/** Reads the named field of the form. An empty field is undefined, so that it is left out of the action. */
export type Read = (name: string) => string | undefined;

/** One way to answer a request. */
export interface Choice {
  label: string;
  style?: "primary" | "danger";
  key?: string;
  /** The fields that must be filled, each with what to say if it is not. */
  needs?: Record<string, string>;
  /** It stays possible after another answer. */
  afterAnswer?: boolean;
  /** A passkey must vouch for it. A string is the kid of the one that the rule pins. */
  passkey?: boolean | string | undefined;
  action(read: Read): [kind: string, body: object] | Promise<[kind: string, body: object]>;
  /** Present if it can approve a tool call. It tells whether it does so with these fields. */
  approves?: ((read: Read) => boolean) | undefined;
}

export interface Form {
  fields?: unknown;
  /** Whether the answer can have a reason. */
  reason?: boolean;
  choices: Choice[];
}

/** What the page shows beside a request. `document` is the current text of a Bounce run. */
interface Shown {
  decision: Decision | undefined;
  document: string;
}

interface Position {
  id: string;
  author: string;
  answer: unknown;
}

interface RoundContext {
  options?: unknown[];
  facts?: unknown[];
  positions?: Position[];
  own_arguments?: string[];
  winner?: string;
  outcome_hash?: string;
}

const yes = { style: "primary", key: "y" } as const;
const approve = { label: "Approve", ...yes, approves: () => true } as const;
const no = { style: "danger", key: "n" } as const;

/** Stands beside a Reject that need not end the request. */
const oneVote = html`<p class="muted">Reject counts as one vote. It does not stop others from approving this.</p>`;

/** A yes, with a reason if the decision's rule asks for one. */
const approving = ({ context }: Ask) =>
  (context?.needsReason ?? context?.needs_reason) ? { ...approve, needs: { reason: "This domain's rule asks for a reason with every yes." } } : approve;

const radios = (name: string, legend: string, options: [value: string, label: unknown][], checked?: string) =>
  html`<fieldset><legend>${legend}</legend>
    ${repeat(options, ([value]) => value, ([value, label]) => html`<label class="choice"><input type="radio" name=${name} .value=${value} ?checked=${value === checked} /><span>${label}</span></label>`)}
  </fieldset>`;

const positionLabel = (p: Position): [string, unknown] => [p.id, html`${text(inline(p.answer))} <span class="muted">by ${text(p.author)}</span>`];

const argument = (read: Read) => ({ text: read("reason"), evidence: evidenceOf(read) });

const roundOf = ({ decision }: Shown) => (decision?.kind === "deliberatic" ? decision.view.round : undefined);

const done = (round: string): Choice => ({ label: "Nothing to add", action: () => ["deliberatic.done", { round }] });

function parseJson(source: string | undefined, what: string): object | undefined {
  try {
    return source === undefined ? undefined : (JSON.parse(source) as object);
  } catch {
    throw new Error(`${what} must be JSON`);
  }
}

function positionForm({ subject: round, context }: Ask, shown: Shown): Form {
  const { options, positions = [], facts, own_arguments: own } = context as RoundContext;
  const decline: Choice = { label: "Decline", needs: { reason: "Say why you cannot answer." }, action: (read) => ["deliberatic.decline", { round, reason: read("reason") }] };
  const stating = (answer: unknown) => positions.find((p) => JSON.stringify(p.answer) === JSON.stringify(answer));
  const optionLabel = (option: unknown, same = stating(option)) => (same ? positionLabel(same)[1] : text(inline(option)));
  const state = (read: Read): [string, object] => {
    const answer = options ? (JSON.parse(read("answer") ?? "") as unknown) : read("answer");
    const same = stating(answer);
    if (same) return ["deliberatic.support", { round, target: same.id, ...argument(read) }];
    return ["deliberatic.position", { round, answer, facts: parseJson(read("facts"), "the facts"), ...argument(read) }];
  };
  return {
    reason: true,
    fields: html`${options
      ? radios("answer", "Your answer", options.map((option) => [JSON.stringify(option), optionLabel(option)]))
      : html`<label>Your answer<input name="answer" autocomplete="off" /></label>`}
    ${facts ? html`<label>Facts, as JSON<textarea name="facts" class="mono"></textarea><small>The rules of this debate ask for ${text(inline(facts))}</small></label>` : nothing}
    ${evidenceFields(roundOf(shown))}`,
    choices: [{ label: "Send answer", style: "primary", needs: { answer: "Give an answer." }, action: state }, own?.length ? done(round) : decline],
  };
}

/** The list of arguments has the buttons with which a person adds to a round. */
const doneForm = (hint: string) => ({ subject }: Ask): Form => ({ fields: html`<p class="muted">${hint}</p>`, choices: [done(subject)] });

function evidenceForm(ask: Ask, shown: Shown): Form {
  const hint = takesEvidence(roundOf(shown)) ? "You can add evidence to your own arguments above." : "This debate has no documents to quote.";
  return doneForm(`${hint} Say when you have finished.`)(ask);
}

/** For a request whose answer needs files or a test run. */
const commandForm = (verb: string, rest: string) => ({ subject }: Ask): Form => ({
  fields: html`<p>Answer this with <code>deliberd round ${verb} ${text(subject)} ${rest}</code></p>`,
  choices: [],
});

function outcomeForm({ kind, subject: round, context }: Ask): Form {
  const { positions = [] } = context as RoundContext;
  const report = (read: Read): [string, object] => {
    const right = positions.find((p) => p.id === read("right"));
    return [kind, right ? { round, answer: right.answer } : { round, results: positions.map((p) => ({ position: p.id, right: false })) }];
  };
  return {
    fields: radios("right", "Which answer proved right?", [...positions.map(positionLabel), ["none", "None of these"]]),
    choices: [{ label: "Report outcome", style: "primary", needs: { right: "Choose an answer." }, action: report }],
  };
}

/** A lying node could list one id with two answers. */
function allows(positions: Position[], id: string | undefined): boolean {
  const named = positions.filter((p) => p.id === id);
  return named.length === 1 && named[0]?.answer === "allow";
}

/** The confirmation names the winner and the outcome that the person saw, so the cluster refuses it if either has changed. */
function confirmForm({ kind, subject: round, context }: Ask): Form {
  const { winner, outcome_hash, positions } = context as RoundContext;
  const leading = positions?.find((p) => p.id === winner)?.answer;
  const answer = `“${shorten(plain(inline(leading)), 24)}”`;
  const approves = leading === "allow" ? approve.approves : undefined;
  const confirm = (accept: boolean) => (): [string, object] => [kind, { round, winner, outcome_hash, accept }];
  return {
    fields: oneVote,
    choices: [
      { label: `Confirm ${answer}`, ...yes, approves, action: confirm(true) },
      { label: `Reject ${answer}`, ...no, action: confirm(false) },
    ],
  };
}

function reviewForm({ kind, subject: round, context }: Ask): Form {
  const { winner, positions = [] } = context as RoundContext;
  const allowing = positions.filter((p) => p.answer === "allow");
  const approves = allowing.length > 0 ? (read: Read) => allows(positions, read("winner")) : undefined;
  return {
    reason: true,
    fields: radios("winner", "The answer", positions.map(positionLabel), winner),
    choices: [
      { label: "Decide", ...yes, approves, needs: { winner: "Choose an answer." }, action: (read) => [kind, { round, winner: read("winner"), reason: read("reason") }] },
      { label: "End without an answer", ...no, action: (read) => [kind, { round, reason: read("reason") }] },
    ],
  };
}

/** The person's entry among the passkeys that a rule pins. */
const ownPin = (pins: unknown) => (isObject(pins) ? (pins[current()?.id ?? ""] as string | undefined) : undefined);

function voteForm(ask: Ask, { decision }: Shown): Form {
  const { kind, subject: roundId } = ask;
  const panel = decision?.kind === "agora" ? decision.view.panel : undefined;
  const pin = ownPin(panel?.passkeys) ?? ownPin(ask.context?.passkeys);
  const passkey = pin ?? panel?.passkey;
  const outlives = decision?.kind === "agora" && outlivesNo(decision.view, current()?.id ?? "");
  const touch = html`<p class="muted">${pin ? "Every answer" : "Approving"} asks for your passkey.</p>`;
  const vote = (choice: string): Choice["action"] => (read) => [kind, { roundId, choice, reason: read("reason") }];
  return {
    reason: true,
    fields: [passkey ? touch : nothing, outlives ? oneVote : nothing],
    choices: [
      { ...approving(ask), passkey, action: vote("yes") },
      { label: "Reject", ...no, passkey: pin, action: vote("no") },
      { label: "Abstain", passkey: pin, action: vote("abstain") },
    ],
  };
}

/** For a member who may end an open round alone. Such a member need not be asked to vote. */
export function emergencyForm({ decision: d }: Shown): Form | undefined {
  if (d?.kind !== "agora" || d.ended || !d.view.panel?.emergency?.includes(current()?.id ?? "")) return undefined;
  return {
    reason: true,
    fields: html`<label class="choice"><input type="checkbox" name="emergency" /><span>This is an emergency: I allow it alone, and every member is told.</span></label>`,
    choices: [{
      label: "Allow as an emergency", style: "danger", afterAnswer: true, passkey: d.view.panel.passkey,
      needs: { emergency: "Confirm that this is an emergency.", reason: "An emergency needs a reason." },
      action: (read) => ["agora.vote", { roundId: d.id, choice: "yes", emergency: true, reason: read("reason") }],
    }],
  };
}

/** For the owner of the agent whose call waits, unless one of their other buttons ends it. */
export function callOffForm({ decision: d }: Shown, asks: Ask[]): Form | undefined {
  const me = current()?.id;
  if (d?.kind !== "agora" || d.ended || !d.toolCall || !me || d.owner !== me) return undefined;
  if (asks.some(({ kind }) => kind === "agora.veto" || (kind === "agora.vote" && !outlivesNo(d.view, me)))) return undefined;
  return {
    reason: true,
    choices: [{
      label: "Call off", style: "danger", afterAnswer: true, needs: { reason: "Give your agent a reason." },
      passkey: ownPin(d.view.panel?.passkeys),
      action: (read) => ["agora.veto", { roundId: d.id, reason: read("reason") }],
    }],
  };
}

function respondForm({ kind, subject: proposal_id }: Ask): Form {
  const respond = (response_type: string): Choice["action"] => (read) => [kind, { proposal_id, response_type, confidence: Number(read("confidence")) / 100, reason: read("reason") }];
  return {
    reason: true,
    fields: html`<label class="inline">How sure you are, in percent<input type="number" name="confidence" min="0" max="100" .defaultValue=${"100"} required /></label>
      ${oneVote}`,
    choices: [{ ...approve, action: respond("endorse") }, { label: "Reject", ...no, action: respond("challenge") }],
  };
}

function resolveForm(ask: Ask, { decision }: Shown): Form {
  const { kind, subject: proposal_id } = ask;
  const resolve = (outcome: string): Choice["action"] => (read) => [kind, { proposal_id, outcome, note: read("reason") }];
  const reject: Choice = { label: "Reject", ...no, action: resolve("rejected") };
  if (decision?.kind === "acp" && onlyRejection(decision.view)) return { reason: true, choices: [reject] };
  return { reason: true, choices: [{ ...approving(ask), action: resolve("approved") }, reject] };
}

function passForm({ kind, subject: run, context }: Ask, { document }: Shown): Form {
  return {
    fields: html`<label>Your revision<textarea name="output" class="mono" rows="10" .defaultValue=${document}></textarea></label>`,
    choices: [{ label: "Submit revision", style: "primary", needs: { output: "Give the whole document." }, action: (read) => [kind, { run, previous: context?.previous, output: read("output") }] }],
  };
}

function admitForm({ kind, subject: coalition, context }: Ask): Form {
  const admit = (accepted: boolean) => (): [string, object] => [kind, { coalition, knock: context?.knock, yes: accepted }];
  return { choices: [{ label: "Admit", ...yes, action: admit(true) }, { label: "Decline", ...no, action: admit(false) }] };
}

/** Any other request, such as for an amendment, is answered with the action's body. */
const rawForm = ({ kind, body_schema }: Ask): Form => ({
  fields: html`<label>Body of <code>${kind}</code>, as JSON<textarea name="body" class="mono" rows="4"></textarea></label>
    <details><summary>Schema</summary><pre>${JSON.stringify(body_schema, null, 2)}</pre></details>`,
  choices: [{ label: "Sign and send", style: "primary", needs: { body: "Give the body." }, action: (read) => [kind, parseJson(read("body"), "the body") ?? {}] }],
});

const forms: Record<string, (ask: Ask, shown: Shown) => Form> = {
  "agora.vote": voteForm,
  "agora.veto": ({ kind, subject: roundId, context }) => ({
    reason: true,
    choices: [{
      label: "Veto", style: "danger", key: "v", needs: { reason: "A veto needs a reason." }, passkey: ownPin(context?.passkeys),
      action: (read) => [kind, { roundId, reason: read("reason") }],
    }],
  }),
  "agora.evaluate": ({ kind, subject: roundId }) => ({ choices: [{ label: "Close the vote", action: () => [kind, { roundId }] }] }),
  "agora.acknowledge": ({ kind, subject: roundId, context }) => ({
    choices: [{ label: "Acknowledge", style: "primary", passkey: ownPin(context?.passkeys), action: () => [kind, { roundId }] }],
  }),
  "acp.respond": respondForm,
  "acp.resolve": resolveForm,
  "deliberatic.position": positionForm,
  "deliberatic.done": doneForm("You can challenge or support each argument above. Say when you have finished."),
  "deliberatic.evidence": evidenceForm,
  "deliberatic.check": commandForm("check", "FILE..."),
  "deliberatic.measure": commandForm("measure", "ANSWER"),
  "deliberatic.outcome": outcomeForm,
  "deliberatic.confirm": confirmForm,
  "deliberatic.review": reviewForm,
  "deliberatic.resolve": ({ kind, subject: round }) => ({ choices: [{ label: "End the arguing for all", action: () => [kind, { round }] }] }),
  "bounce.pass": passForm,
  "coalition.respond": admitForm,
  "registry.set_domain": changeForm,
  "registry.withdraw_domain": resetForm,
};

export const formOf = (ask: Ask, shown: Shown) => (forms[ask.kind] ?? rawForm)(ask, shown);
