// What can be known of a guarded function. What it has captured or bound cannot be read.
import { nextMoment } from "./attempts.js";
import { isNative, sourceOf } from "./classes.js";

/** What this process has guarded under one tool's name. */
interface Namesakes {
  readonly first: GuardedFunction;
  haveOtherCode: boolean;
}

const moments = new WeakMap<object, number>();
const tools = new Map<string, Namesakes>();

export class GuardedFunction {
  readonly name: string;
  /** JavaScript has no qualified names, so the source tells apart the functions of one name. */
  readonly code: string;
  /** When it was first guarded, which no other function shares. */
  readonly moment: number;
  readonly usesThis: boolean;
  readonly #isBound: boolean;
  readonly #namesakes: Namesakes;

  constructor(tool: string, run: (args: never) => unknown) {
    const source = sourceOf(run);
    this.name = run.name || "anonymous";
    this.code = JSON.stringify([run.name, source]);
    this.moment = moments.get(run) ?? nextMoment();
    moments.set(run, this.moment);
    this.#isBound = isNative(run) && run.name.startsWith("bound ");
    this.usesThis = !this.#isBound && (isNative(run) || /\b(this|super|eval)\b/.test(source));
    this.#namesakes = tools.get(tool) ?? { first: this, haveOtherCode: false };
    this.#namesakes.haveOtherCode ||= this.#namesakes.first.code !== this.code;
    tools.set(tool, this.#namesakes);
  }

  /** Whether it probably acts on something that other functions of the tool do not. */
  get isOneOfMany(): boolean {
    return this.#isBound || this.#namesakes.first.moment !== this.moment;
  }

  get sharesToolWithOtherCode(): boolean {
    return this.#namesakes.haveOtherCode;
  }
}
