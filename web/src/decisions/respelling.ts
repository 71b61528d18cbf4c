// The cluster counts "Postgres" and "postgres" as rivals, which splits their support. This notices such pairs.
// It only leads to a suggestion, because the person knows best.

/** Signs, and punctuation between digits, carry meaning: C++ is not C, and 1.5 is not 15. */
const word = /(?:(?<![\p{L}\p{N}])-)?\.?\p{N}+(?:[.,:/-]\p{N}+)*|[\p{L}\p{M}]+|[\p{S}#%]/gu;

const wordsOf = (answer: string): string[] =>
  answer.normalize("NFKD").toLowerCase().replace(/[\u0300-\u036f]/g, "").match(word) ?? [];

/** One letter added, lost or changed, two swapped, or up to two more at the end. Short words differ on purpose. */
function isSlip(a: string, b: string): boolean {
  if (a.length > b.length) return isSlip(b, a);
  if (a.length < 5 || /\p{N}/u.test(a + b)) return false;
  if (b.startsWith(a)) return b.length - a.length <= 2;
  const at = a.split("").findIndex((letter, i) => letter !== b[i]);
  if (at === 0) return false;
  const [x, y] = [a.slice(at), b.slice(at)];
  return x === y.slice(1) || x.slice(1) === y.slice(1) || x === y.charAt(1) + y.charAt(0) + y.slice(2);
}

/** Whether two answers look like two spellings of one. */
export function respells(a: string, b: string): boolean {
  const [x, y] = [wordsOf(a), wordsOf(b)];
  if (x.length === 0) return a === b;
  return x.join("") === y.join("") || (x.length === y.length && x.every((w, i) => w === y[i] || isSlip(w, y[i] ?? "")));
}
