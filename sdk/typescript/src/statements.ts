// Finds the statements in a function's source that only add to a property of `this`.

export type Addition = "count" | "append";

export interface Statements {
  readonly additions: [name: string, kind: Addition][];
  /** All other code, in which a property may be read. */
  readonly rest: string;
}

/** Only a parser can tell where a regular expression or a nested template ends, so the last token is all from there. */
const token = new RegExp(
  [
    String.raw`(?<blank>\s+|//.*|/\*[^]*?\*/)`,
    String.raw`(?<text>"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*')`,
    String.raw`\x60(?:[^\x60\\$]|\\[^]|\$(?!\{)|\$\{[^\x60'"{}/]*\})*\x60`,
    String.raw`(?:[\x60/\\]|<!--|-->)[^]*`,
    String.raw`[\p{ID_Continue}$]+|\+\+|--|[+-]=|[^]`,
  ].join("|"),
  "gu",
);

const opens = (word = "") => ["(", "[", "{"].includes(word);
const closes = (word = "") => [")", "]", "}"].includes(word);
const ends = (word = "") => word === ";" || word === "}";
const steps = (word = "") => word === "++" || word === "--";

export function statementsOf(source: string): Statements {
  const words = [...source.matchAll(token)]
    .filter(({ groups }) => groups?.blank === undefined)
    .map((match) => (match.groups?.text === undefined ? match[0] : '""'));
  const [additions, brackets, added] = [[] as Statements["additions"], [] as string[], new Set<number>()];
  for (const [index, word] of words.entries()) {
    // Between parentheses, a semicolon belongs to the header of a loop.
    const isStart = brackets.at(-1) === "{" && (words[index - 1] === "{" || ends(words[index - 1]));
    const at = steps(word) ? index + 1 : index;
    const kind = isStart && words[at] === "this" && words[at + 1] === "." && kindOf(words.slice(at + 3), at > index);
    if (kind) {
      additions.push([words[at + 2] ?? "", kind]);
      for (const offset of [0, 1, 2]) added.add(at + offset);
    }
    if (opens(word)) brackets.push(word);
    else if (closes(word)) brackets.pop();
  }
  const rest = words.filter((_, index) => !added.has(index));
  return { additions, rest: rest.join(" ").replaceAll("this . ", "this.") };
}

/** What a statement that starts with this.NAME does, if it certainly drops its result. */
function kindOf(after: string[], isPrefixed: boolean): Addition | undefined {
  const [first, second = "", third] = after;
  if (isPrefixed) return ends(first) ? "count" : undefined;
  if (first === "+=" || first === "-=" || (steps(first) && ends(second))) return "count";
  if (first !== "." || !["push", "unshift", "add"].includes(second) || third !== "(") return undefined;
  let depth = 0;
  for (let index = 2; index < after.length; index++) {
    if (opens(after[index])) depth++;
    else if (closes(after[index]) && --depth === 0) return ends(after[index + 1]) ? "append" : undefined;
  }
  return undefined;
}
