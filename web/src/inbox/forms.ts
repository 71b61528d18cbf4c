import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import type { Ask } from "../decisions/wire.js";
import { shorten } from "../ui/format.js";
import { plain, text } from "../ui/text.js";
import { inline } from "../ui/value.js";

/** Reads the named field of the form. An empty field is undefined, so that it is left out of the action. */
export type Read = (name: string) => string | undefined;

/** One way to answer a request. */
export interface Choice {
  label: string;
  style?: "primary" | "danger";
  key?: string;
  /** A field that must be filled, and what to say if it is not. */
  needs?: [field: string, message: string];
  action(read: Read): [kind: string, body: object];
}

export interface Form {
  fields?: unknown;
  /** Whether the answer can have a reason. */
  reason?: boolean;
  choices: Choice[];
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
const no = { style: "danger", key: "n" } as const;

const radios = (name: string, legend: string, options: [value: string, label: unknown][], checked?: string) =>
  html`<fieldset><legend>${legend}</legend>
    ${repeat(options, ([value]) => value, ([value, label]) => html`<label class="choice"><input type="radio" name=${name} .value=${value} ?checked=${value === checked} /><span>${label}</span></label>`)}
  </fieldset>`;

const positionLabel = (p: Position): [string, unknown] => [p.id, html`${text(inline(p.answer))} <span class="muted">by ${text(p.author)}</span>`];

const fraction = (name: string, label: string, value: string) =>
  html`<label class="inline">${label}<input type="number" name=${name} min="0" max="1" step="any" .defaultValue=${value} required /></label>`;

const weightField = fraction("weight", "Weight of your evidence, 0 to 1", "0.5");

/** An item of evidence without uncertainty weighs exactly its value. */
const argument = (read: Read) => ({ text: read("reason"), evidence: [{ type: "external", value: Number(read("weight")), confidence: 0 }], final: true });

function parseJson(source: string | undefined, what: string): object | undefined {
  try {
    return source === undefined ? undefined : (JSON.parse(source) as object);
  } catch {
    throw new Error(`${what} must be JSON`);
  }
}

function positionForm({ subject: round, context }: Ask): Form {
  const { options, positions = [], facts } = context as RoundContext;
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
      : html`<label>Your answer<input name="answer" autocomplete="off" /><small>To support a position, give the same answer.</small></label>`}
    ${facts ? html`<label>Facts, as JSON<textarea name="facts" class="mono"></textarea><small>The constitution asks for ${text(inline(facts))}</small></label>` : nothing}${weightField}`,
    choices: [
      { label: "State position", style: "primary", needs: ["answer", "Give an answer."], action: state },
      { label: "Decline", needs: ["reason", "Say why you cannot answer."], action: (read) => ["deliberatic.decline", { round, reason: read("reason") }] },
    ],
  };
}

const done = (round: string): Choice => ({ label: "Nothing to add", action: () => ["deliberatic.done", { round }] });

function challengeForm({ subject: round, context }: Ask): Form {
  const { positions = [], own_arguments: own = [] } = context as RoundContext;
  const rivals = positions.filter((p) => !own.includes(p.id));
  if (rivals.length === 0) return { choices: [done(round)] };
  return {
    reason: true,
    fields: html`${radios("target", "Position to challenge", rivals.map(positionLabel))}${weightField}`,
    choices: [
      done(round),
      { label: "Challenge", style: "danger", needs: ["target", "Choose a position."], action: (read) => ["deliberatic.challenge", { round, target: read("target"), ...argument(read) }] },
    ],
  };
}

function evidenceForm({ subject: round, context }: Ask): Form {
  const own = (context as RoundContext).own_arguments?.[0];
  if (!own) return { choices: [done(round)] };
  const add = (read: Read) => ({ round, argument: own, evidence: argument(read).evidence.map((item) => ({ ...item, source: read("source") })), final: true });
  return {
    fields: html`<label>Source of further evidence for your first argument<input name="source" autocomplete="off" /></label>${weightField}`,
    choices: [done(round), { label: "Add evidence", needs: ["source", "Name the source."], action: (read) => ["deliberatic.evidence", add(read)] }],
  };
}

/** The confirmation names the winner and the outcome that the person saw, so the cluster refuses it if either has changed. */
function confirmForm({ kind, subject: round, context }: Ask): Form {
  const { winner, outcome_hash, positions } = context as RoundContext;
  const answer = `“${shorten(plain(inline(positions?.find((p) => p.id === winner)?.answer)), 24)}”`;
  const confirm = (accept: boolean) => (): [string, object] => [kind, { round, winner, outcome_hash, accept }];
  return { choices: [{ label: `Confirm ${answer}`, ...yes, action: confirm(true) }, { label: `Reject ${answer}`, ...no, action: confirm(false) }] };
}

function reviewForm({ kind, subject: round, context }: Ask): Form {
  const { winner, positions = [] } = context as RoundContext;
  return {
    reason: true,
    fields: radios("winner", "Verdict", positions.map(positionLabel), winner),
    choices: [
      { label: "Decide", ...yes, needs: ["winner", "Choose a position."], action: (read) => [kind, { round, winner: read("winner"), reason: read("reason") }] },
      { label: "End without a verdict", ...no, action: (read) => [kind, { round, reason: read("reason") }] },
    ],
  };
}

function voteForm({ kind, subject: roundId }: Ask): Form {
  const vote = (choice: string): Choice["action"] => (read) => [kind, { roundId, choice, reason: read("reason") }];
  return { reason: true, choices: [{ label: "Approve", ...yes, action: vote("yes") }, { label: "Reject", ...no, action: vote("no") }, { label: "Abstain", action: vote("abstain") }] };
}

function respondForm({ kind, subject: proposal_id }: Ask): Form {
  const respond = (response_type: string): Choice["action"] => (read) => [kind, { proposal_id, response_type, confidence: Number(read("confidence")), reason: read("reason") }];
  return {
    reason: true,
    fields: fraction("confidence", "Your confidence, 0 to 1", "1"),
    choices: [{ label: "Endorse", ...yes, action: respond("endorse") }, { label: "Challenge", ...no, action: respond("challenge") }],
  };
}

function resolveForm({ kind, subject: proposal_id }: Ask): Form {
  const resolve = (outcome: string): Choice["action"] => (read) => [kind, { proposal_id, outcome, note: read("reason") }];
  return { reason: true, choices: [{ label: "Approve", ...yes, action: resolve("approved") }, { label: "Reject", ...no, action: resolve("rejected") }] };
}

function passForm({ kind, subject: run, context }: Ask, document: string): Form {
  return {
    fields: html`<label>Your revision<textarea name="output" class="mono" rows="10" .defaultValue=${document}></textarea></label>`,
    choices: [{ label: "Submit revision", style: "primary", needs: ["output", "Give the whole document."], action: (read) => [kind, { run, previous: context?.previous, output: read("output") }] }],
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
  choices: [{ label: "Sign and send", style: "primary", needs: ["body", "Give the body."], action: (read) => [kind, parseJson(read("body"), "the body") ?? {}] }],
});

const forms: Record<string, (ask: Ask, document: string) => Form> = {
  "agora.vote": voteForm,
  "agora.veto": ({ kind, subject: roundId }) => ({
    reason: true,
    choices: [{ label: "Veto", style: "danger", key: "v", needs: ["reason", "A veto needs a reason."], action: (read) => [kind, { roundId, reason: read("reason") }] }],
  }),
  "agora.evaluate": ({ kind, subject: roundId }) => ({ choices: [{ label: "Close the vote", action: () => [kind, { roundId }] }] }),
  "acp.respond": respondForm,
  "acp.resolve": resolveForm,
  "deliberatic.position": positionForm,
  "deliberatic.done": challengeForm,
  "deliberatic.evidence": evidenceForm,
  "deliberatic.confirm": confirmForm,
  "deliberatic.review": reviewForm,
  "deliberatic.resolve": ({ kind, subject: round }) => ({ choices: [{ label: "End collecting", action: () => [kind, { round }] }] }),
  "bounce.pass": passForm,
  "coalition.respond": admitForm,
};

/** The form for a request. `document` is the current text of a Bounce run. */
export const formOf = (ask: Ask, document: string) => (forms[ask.kind] ?? rawForm)(ask, document);
