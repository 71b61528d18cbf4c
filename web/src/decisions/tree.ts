// A round's arguments as a tree, with the positions as its roots.
import { canonical } from "../api/index.js";
import { inline } from "../ui/value.js";
import { respells } from "./respelling.js";
import type { Argument, RoundView } from "./wire.js";

/** The page compares every pair of answers, so long ones would slow it down. */
const longestCompared = 200;

export class Tree {
  /** Those that are not withdrawn, the oldest first. */
  readonly positions: Argument[];
  readonly withdrawnPositions: Argument[];
  private byId: Map<string, Argument>;
  private children: Map<Argument | undefined, Argument[]>;

  constructor(readonly view: RoundView) {
    const all = view.arguments.filter((a) => a.kind === "position");
    this.positions = all.filter((a) => !a.withdrawn_ms);
    this.withdrawnPositions = all.filter((a) => a.withdrawn_ms);
    this.byId = new Map(view.arguments.map((a) => [a.id, a]));
    this.children = Map.groupBy(view.arguments.filter((a) => a.kind !== "position"), (a) => this.parentOf(a));
  }

  get(id = "") {
    return this.byId.get(id);
  }

  /** What was said about a withdrawn position holds for whoever else gives its answer now. */
  private parentOf(a: Argument) {
    const target = this.get(a.target);
    if (target?.kind !== "position" || !target.withdrawn_ms) return target;
    return this.positions.find((p) => p.answer_hash === target.answer_hash && p.author !== a.author) ?? target;
  }

  /** An argument, followed by those about it. The side is 1 for what helps the first one, and -1 for what harms it. */
  thread(argument: Argument, depth = 0, side = 1): { argument: Argument; depth: number; side: number }[] {
    const below = (a: Argument) => this.thread(a, depth + 1, a.kind === "challenge" ? -side : side);
    return [{ argument, depth, side }, ...(this.children.get(argument) ?? []).flatMap(below)];
  }

  /** An argument's side in the thread of a position, or 0 if it is in another. */
  sideOf(id: string | undefined, position: string) {
    const root = this.get(position);
    return (root && this.thread(root).find(({ argument }) => argument.id === id)?.side) ?? 0;
  }

  /** A position and its direct supports. */
  backing(position: Argument) {
    return [position, ...(this.children.get(position) ?? []).filter((a) => a.kind === "support" && !a.withdrawn_ms)];
  }

  stating(answer: unknown) {
    return this.positions.find((p) => canonical(p.answer) === canonical(answer));
  }

  /** The oldest position that looks like this answer. Allowed answers differ on purpose. */
  resembling(answer: unknown) {
    if (this.view.round.options) return undefined;
    const typed = inline(answer);
    return typed.length > longestCompared ? undefined : this.positions.find((p) => {
      const given = inline(p.answer);
      return given.length <= longestCompared && respells(given, typed);
    });
  }
}
