// Reads a call's arguments back from the log, which has only a stand-in for a secret, for bytes or for a live object.
// Only the reading of such a value is refused, so that a worker can use the other arguments to look it up.
import { isReserved, ownName } from "./arguments.js";
import { isPlain } from "./canonical.js";
import { define } from "./copy.js";
import { credentialsIn, hiddenPrefix, isHidden } from "./credentials.js";
import { InputError } from "./errors.js";
import { Secret } from "./secrets.js";

export type Values = Record<string, unknown>;

/** Makes a value from its JSON, whose parts are rebuilt already, and from its entry in $types. */
type Rebuild = (value: unknown, kind: string) => unknown;

/** $types as a tree. */
class Types extends Map<string, Types> {
  kind = "";
}

/** The program's own arguments. Reading one that the log does not have throws InputError, unless it is supplied. */
export function collect(shown: Values, supplied: Values, rebuild: Rebuild = (value) => value): Values {
  const put = (owner: object, name: string, value: unknown, types: Types | undefined, argument: string): void => {
    if (isStandIn(value, types?.kind ?? "")) return refuse(owner, name, argument);
    if (typeof value === "object" && value !== null) {
      const [parts, every] = Array.isArray(value) ? [[], types?.get("*")] : [{}];
      for (const [step, part] of Object.entries(value)) put(parts, step, part, every ?? types?.get(step), argument);
      value = parts;
    }
    define(owner, name, types?.kind ? rebuild(value, types.kind) : value);
  };
  const [collected, types] = [{}, treeOf(shown.$types ?? {})];
  for (const field of Object.keys(shown).filter((field) => !isReserved(field))) {
    const name = ownName(field);
    if (Object.hasOwn(supplied, name)) define(collected, name, supplied[name]);
    else put(collected, name, shown[field], types.get(field), name);
  }
  return collected;
}

function treeOf(kinds: object): Types {
  const root = new Types();
  for (const [pointer, kind] of Object.entries(kinds)) {
    let types = root;
    for (const escaped of pointer.split("/").slice(1)) {
      const step = escaped.replaceAll("~1", "/").replaceAll("~0", "~");
      const part = types.get(step) ?? new Types();
      types.set(step, part);
      types = part;
    }
    types.kind = String(kind);
  }
  return root;
}

function refuse(owner: object, name: string, argument: string): void {
  const get = () => {
    const quoted = JSON.stringify(argument);
    const message = `the log has only a stand-in for a secret, bytes or an object in the argument ${quoted}`;
    const fix = `get the value from where your program keeps it, and await handle.supply({ ${quoted}: value })`;
    throw new InputError("missing_value", message, fix, { argument });
  };
  const set = (value: unknown) => define(owner, name, value);
  Object.defineProperty(owner, name, { get, set, enumerable: true, configurable: true });
}

/** Data that only looks like one has no entry in $types, and no request can have a string that looks hidden. */
function isStandIn(value: unknown, kind: string): boolean {
  if (isHidden(value) || /(^| )(partly hidden|instance|function|cycle|escaped)( |$)/.test(kind)) return true;
  if (!kind || !isPlain(value)) return false;
  if (kind === "Blob" || kind === "File") return isStandIn(value.content, "bytes");
  return "$instance" in value || Object.keys(value).sort().join() === "sha256,size";
}

/** The names under which a shown value has secrets, without those that `now` hides at the same place. */
export function hiddenNames(shown: unknown, now?: unknown, name = ""): string[] {
  if (isHidden(now)) return [];
  if (isHidden(shown)) return [name];
  if (typeof shown === "string") {
    const isInClear = typeof now === "string" && !now.includes(hiddenPrefix);
    return shown.includes(hiddenPrefix) && isInClear && credentialsIn(now).length ? [name] : [];
  }
  return Object.entries(shown ?? {}).flatMap(([key, item]) =>
    hiddenNames(item, (Object(now) as Values)[key], Array.isArray(shown) ? name : key),
  );
}

/** Marks the parts of a value as secret that are hidden in `shown`. `names` gets those inside other objects. */
export function hiddenLike(shown: unknown, value: unknown, names: string[]): unknown {
  if (isHidden(shown)) return new Secret(value);
  if (isPlain(shown) && isPlain(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, hiddenLike(shown[key], item, names)]));
  }
  if (Array.isArray(shown) && Array.isArray(value)) return value.map((item, at) => hiddenLike(shown[at], item, names));
  names.push(...hiddenNames(shown));
  return value;
}
