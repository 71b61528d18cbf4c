// Which calls are like a described one, for a standing approval. See docs/reference/standing.md.
import { isReserved, ownName, type Described } from "./arguments.js";
import { canonical, hashOf } from "./canonical.js";
import { pointerTo } from "./shown.js";

const maxPaths = 16;
/** A longer value is given by its hash. */
const maxValue = 100;

export interface Scope {
  words: string[];
  paths?: string[];
}

const isAbsolute = (item: unknown): item is string => typeof item === "string" && /^([A-Za-z]:)?[/\\]/.test(item);

const isUnclean = (path: string) => /[\\\n*]|\/\.{0,2}(\/|$)/.test(path);

/** The calls that differ from this one only in `mayVary`, or with true in any own argument. Undefined: there is no offer. */
export async function scopeOf(described: Described, mayVary: readonly string[] | true): Promise<Scope | undefined> {
  if (Object.hasOwn(described.arguments, "$earlier")) return undefined;
  const varies = (field: string) => {
    if (isReserved(field)) return mayVary === true && field === "$thread";
    return mayVary === true || mayVary.includes(ownName(field));
  };
  const fields = withTypesOf(described.arguments, (field) => !varies(field));
  const [same, below, paths] = [[] as string[], [] as string[], new Set<string>()];
  for (const field of Object.keys(fields).sort()) {
    if (!varies(field)) {
      const text = canonical(fields[field]);
      same.push(`${field}=${text.length > maxValue ? `sha256:${await hashOf(fields[field])}` : text}`);
      continue;
    }
    const items = isReserved(field) ? [] : [fields[field]].flat();
    if (!items.some(isAbsolute)) continue;
    if (!items.every(isAbsolute)) return undefined;
    below.push(field);
    for (const path of items) paths.add(path);
  }
  if (paths.size > maxPaths || [...paths].some(isUnclean)) return undefined;
  if (described.state) same.push(`$state=${described.state}`);
  const any = mayVary === true ? ["*"] : [...new Set(mayVary)].sort();
  const words = [...group("(same)", same), ...group("(any)", any), ...group("(below)", below)];
  return { words, ...(paths.size > 0 && { paths: [...paths].sort() }) };
}

const group = (heading: string, words: string[]) => (words.length ? [heading, ...words] : []);

/** Leaves the types of the other fields out of $types. */
function withTypesOf(described: Record<string, unknown>, isFixed: (field: string) => boolean): Record<string, unknown> {
  const { $types = {}, ...fields } = described;
  const varying = new Set(
    Object.keys(fields)
      .filter((field) => !isFixed(field))
      .map(pointerTo),
  );
  const types = Object.entries($types as object).filter(([pointer]) => !varying.has(pointer.split("/", 2).join("/")));
  return { ...fields, ...(types.length > 0 && { $types: Object.fromEntries(types) }) };
}
