// The forms for a debate as a whole (Deliberatic). The moves on single arguments are in decisions/arguments.ts.
import { html } from "lit";
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import type { Argument, Ask, RoundView } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import { shorten } from "../ui/format.js";
import { plain, text } from "../ui/text.js";
import { inline } from "../ui/value.js";
import { approve, ends, hint, no, offer, oneVote, radios, yes } from "./form.js";
import type { Form, Forms, Option, Read } from "./form.js";

interface Shown {
  decision: Decision & { kind: "deliberatic" };
  asks: Ask[];
}

const positionsOf = (view: RoundView) =>
  view.arguments.filter((a) => a.kind === "position" && !a.withdrawn_ms && answerOf(view, a.id) !== undefined);

const optionOf = (p: Argument): Option => [p.id, html`${text(inline(p.answer))} <span class="muted">by ${text(p.author)}</span>`];

/** A lying node could list one id with two answers. */
function answerOf(view: RoundView, id: string | undefined): unknown {
  const named = view.arguments.filter((a) => a.id === id);
  return named.length === 1 ? named[0]?.answer : undefined;
}

/** The confirmation names the winner and the outcome that the person saw, so the cluster refuses it if either has changed. */
function confirmForm(all: Move[], { decision: { id: round, view, call } }: Shown): Form | [] {
  const { winner, hash: outcome_hash } = view.state.outcome ?? {};
  const [leading, moves] = [answerOf(view, winner), all.filter(({ target }) => target === winner)];
  if (leading === undefined || moves.length === 0) return [];
  const answer = `“${shorten(plain(inline(leading)), 24)}”`;
  const approves = leading === "allow" ? approve.approves : undefined;
  const confirm = (accept: boolean) => () => ({ round, winner, outcome_hash, accept });
  return {
    about: [winner, outcome_hash],
    fields: call && !ends(moves, "reject") ? oneVote : undefined,
    choices: [
      ...offer(moves, { label: `Confirm ${answer}`, ...yes, approves, body: confirm(true) }, "accept"),
      ...offer(moves, { label: `Reject ${answer}`, ...no, body: confirm(false) }, "reject"),
    ],
  };
}

function reviewForm(moves: Move[], { decision: { id: round, view } }: Shown): Form {
  const positions = positionsOf(view).filter(({ id }) => moves.some(({ target }) => target === id));
  const allows = (read: Read) => answerOf(view, read("winner")) === "allow";
  return {
    about: positions.map(({ id, answer }) => [id, answer]),
    reason: true,
    fields: radios("winner", "The answer", positions.map(optionOf), view.state.outcome?.winner),
    choices: [
      ...offer(moves, {
        label: "Decide", ...yes, needs: { winner: "Choose an answer." },
        approves: positions.some((p) => p.answer === "allow") ? allows : undefined,
        body: (read) => ({ round, winner: read("winner"), reason: read("reason") }),
      }),
      ...offer(moves, { label: "End without an answer", ...no, body: (read) => ({ round, reason: read("reason") }) }, "none"),
    ],
  };
}

function outcomeForm(moves: Move[], { decision: { id: round, view }, asks }: Shown): Form | [] {
  const positions = positionsOf(view);
  if (positions.length === 0) return [];
  const body = (read: Read) => {
    const right = positions.find((p) => p.id === read("right"));
    return right ? { round, answer: right.answer } : { round, results: positions.map((p) => ({ position: p.id, right: false })) };
  };
  return {
    opener: asks.some(({ kind }) => kind === "deliberatic.outcome") ? undefined : "Report what proved right",
    fields: [
      radios("right", "Which answer proved right?", [...positions.map(optionOf), ["none", "None of these"]]),
      hint("This changes the participants' track records, and cannot be undone. The verdict stays."),
    ],
    choices: offer(moves, { label: "Report outcome", style: "primary", needs: { right: "Choose an answer." }, body }),
  };
}

const declineForm = (moves: Move[], { decision }: Shown): Form => ({
  // Beside a winner, "Decline" would read as its rejection.
  opener: decision.view.state.outcome ? "Stop taking part" : "Decline",
  reason: true,
  fields: hint("The debate goes on without you. The verdict shows your reason."),
  choices: offer(moves, {
    label: "Leave the debate", style: "danger", needs: { reason: "Say why you cannot answer." },
    body: (read) => ({ round: decision.id, reason: read("reason") }),
  }),
});

function doneForm(moves: Move[], { decision: { id, view } }: Shown): Form | Form[] {
  if (view.members.some((m) => m.agent === current()?.id && m.declined)) return []; // declining has said as much
  return { about: view.state.phase, choices: offer(moves, { label: "Nothing to add", body: () => ({ round: id }) }) };
}

const resolveForm = (moves: Move[], { decision }: Shown): Form => ({
  opener: "End the arguing for all",
  fields: hint("Nobody can then add an answer or an argument."),
  choices: offer(moves, { label: "End it now", style: "primary", body: () => ({ round: decision.id }) }),
});

/** For a move that needs files or a test run. */
const command = (verb: string, rest: string) => (_: Move[], { decision }: Shown): Form => ({
  fields: html`<p>Answer this with <code>deliberd round ${verb} ${text(decision.id)} ${rest}</code></p>`,
  choices: [],
});

export const debateForms: Forms<Shown> = {
  "deliberatic.confirm": confirmForm,
  "deliberatic.review": reviewForm,
  "deliberatic.done": doneForm,
  "deliberatic.resolve": resolveForm,
  "deliberatic.decline": declineForm,
  "deliberatic.check": command("check", "FILE..."),
  "deliberatic.measure": command("measure", "ANSWER"),
  "deliberatic.outcome": outcomeForm,
};
