// What a form for some moves consists of, and the parts that the protocols' forms share.
import { html } from "lit";
import { repeat } from "lit/directives/repeat.js";
import type { Move } from "../decisions/moves.js";

/** Reads the named field of the form. An empty field is undefined, so that it is left out of the action. */
export type Read = (name: string) => string | undefined;

/** A button that makes a move. */
export interface Choice {
  move: Move;
  label: string;
  style?: "primary" | "danger";
  key?: string;
  /** The fields that must be filled, each with what to say if it is not. */
  needs?: Record<string, string>;
  /** It would not do what its label says, so it is not offered. */
  misleads?: boolean;
  body(read: Read): object | Promise<object>;
  /** Present if it can approve a tool call. It tells whether it does so with these fields. */
  approves?: ((read: Read) => boolean) | undefined;
}

export interface Form {
  /** The label of the button that opens it. Without one, it is open. */
  opener?: string | undefined;
  /** What its buttons refer to. When that changes, they are new buttons. */
  about?: unknown;
  fields?: unknown;
  /** Whether the answer can have a reason. */
  reason?: boolean;
  choices: Choice[];
}

/** For each kind of action, the form for the allowed moves of that kind. There is at least one. */
export type Forms<Shown> = Record<string, (moves: Move[], shown: Shown) => Form | Form[]>;

/** The button, if its move is allowed. */
export function offer(moves: Move[], button: Omit<Choice, "move">, choice?: string): Choice[] {
  const move = moves.find((one) => one.choice === choice);
  if (!move) return [];
  const reasoned = move.needs?.some((field) => field === "reason" || field === "note");
  const reason = button.approves ? "This domain's rule asks for a reason with every yes." : "Give a reason.";
  return [{ ...button, move, needs: { ...(reasoned && { reason }), ...button.needs } }];
}

export const yes = { style: "primary", key: "y" } as const;
export const no = { style: "danger", key: "n" } as const;
export const approve = { label: "Approve", ...yes, approves: () => true } as const;
export const reject = { label: "Reject", ...no } as const;

export const hint = (words: unknown) => html`<p class="muted">${words}</p>`;

export const ends = (moves: Move[], choice: string) => moves.some((move) => move.choice === choice && move.ends);

/** Stands beside a Reject that would not end the request. */
export const oneVote = hint("Reject counts as one vote. It does not stop others from approving this.");

export type Option = [value: string, label: unknown];

export const radios = (name: string, legend: string, options: Option[], checked?: string) =>
  html`<fieldset><legend>${legend}</legend>
    ${repeat(options, ([value]) => value, ([value, label]) => html`<label class="choice">
      <input type="radio" name=${name} .value=${value} ?checked=${value === checked} /><span>${label}</span>
    </label>`)}
  </fieldset>`;
