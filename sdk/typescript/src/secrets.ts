// Which values are hidden, and the keyed hash that stands for them. The rules for names are those of the gate.
import { sha256, toHex, utf8 } from "./bytes.js";
import { canonical } from "./canonical.js";
import { hiddenPrefix } from "./credentials.js";
import type { Signer } from "./keys.js";
import { partsOf, type Care, type Shape } from "./shape.js";

/** An argument that the approvers and the log get only as a keyed hash. The function gets the Secret. */
export class Secret<T = string> {
  readonly #value: T;

  constructor(value: T) {
    this.#value = value;
  }

  get value(): T {
    return this.#value;
  }
}

const keys = new WeakMap<CryptoKey, Promise<CryptoKey>>();

/** Ed25519 is deterministic, so every process of an identity gets the same key, even if it cannot read its own. */
async function deriveKey(identity: CryptoKey): Promise<CryptoKey> {
  const signature = await crypto.subtle.sign("Ed25519", identity, utf8("deliberd secret arguments 1"));
  const raw = await sha256(new Uint8Array(signature));
  return crypto.subtle.importKey("raw", raw, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
}

/** What is recorded for `text` at a path of a call. Equal secrets of different calls have unrelated hashes. */
export async function hide(
  signer: Signer,
  server: string,
  tool: string,
  path: readonly string[],
  text: string,
): Promise<string> {
  const key = keys.get(signer.key) ?? deriveKey(signer.key);
  keys.set(signer.key, key);
  const message = utf8(canonical(["deliberd hidden argument 1", server, tool, path]) + text);
  return hiddenPrefix + toHex(new Uint8Array(await crypto.subtle.sign("HMAC", await key, message)));
}

/** The form in which names and patterns are compared. */
const fold = (name: string) =>
  name
    .replace(/[^*\p{L}\p{Nd}]/gu, "")
    .toUpperCase()
    .toLowerCase()
    .replaceAll("ς", "σ");

type Names = (name: unknown) => boolean;

/** In a pattern, * stands for any text. Case, and all characters but letters and digits, are ignored. */
function namesLike(patterns: readonly string[]): Names {
  const split = patterns.map((pattern) => fold(pattern).split("*"));
  return (name) => typeof name === "string" && split.some((pieces) => matches(fold(name), pieces));
}

/** A regular expression could take very long on a name that a model has chosen. */
function matches(name: string, [first = "", ...rest]: string[]): boolean {
  const last = rest.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const piece of rest) {
    const found = name.indexOf(piece, at);
    if (found < 0) return false;
    at = found + piece.length;
  }
  return name.slice(at).endsWith(last);
}

/** The lists whose items can be "NAME=value", "Name: value" or [name, value]. */
const isPairList = namesLike(["*headers", "env", "envs", "*envvars", "environment", "*variables"]);

const isCredentialName = namesLike([
  ...["*password*", "*passwd*", "*passphrase*", "*passcode*", "*pass", "*pwd", "*pw", "*secret*", "*token*"],
  ...["*key", "*keys", "*apikey*", "*credential*", "*creds", "*auth", "*authorization*", "*bearer*", "*jwt*"],
  ...["*cookie*", "*sessionid", "*signature*", "*private*", "*dsn", "*connectionstring", "*webhook*"],
  ...["pin", "otp", "totp", "salt", "seed", "*mnemonic*", "cvv", "cvc", "*cardnumber*", "ssn"],
]);

/** Where secrets are looked for. */
interface Search {
  readonly patterns: Names;
  readonly care: Care;
  /** The last step of the path. */
  readonly step: string;
  /** Whether the value is an item of a list of pairs. */
  readonly paired: boolean;
}

/** Marks the parts of a value that the rule's patterns name, and those that may be credentials. */
export function markSecrets(shape: Shape, patterns: readonly string[], care: Care): void {
  mark(shape, { patterns: namesLike(patterns), care, step: "", paired: false });
}

function mark(shape: Shape, search: Search): void {
  const care = shape.care === "object" && search.care !== "none" ? search.care : (shape.care ?? search.care);
  // Anybody could test a guess against the plain hash of bytes.
  shape.secret ||= care !== "none" && shape.value instanceof Uint8Array;
  if (shape.secret) return;
  shape.redacted = care !== "none";
  const isSuspect = suspectNames(shape, care);
  const names: Names = (name) => search.patterns(name) || isSuspect(name);
  const isNamed = namedParts(shape, search, names);
  // A list with a type may be the entries of a Map, of Headers or of URLSearchParams.
  const paired = Array.isArray(shape.value) && (isPairList(search.step) || shape.type !== undefined);
  for (const [step, part] of partsOf(shape)) {
    // resetPassword: true is for the approver to see.
    if (isNamed(step, part) && part.value !== null && typeof part.value !== "boolean") part.secret = true;
    mark(part, { ...search, care, step, paired });
  }
}

const isPrivate = (name: unknown) => typeof name === "string" && name.startsWith("_");

function suspectNames({ record }: Shape, care: Care): Names {
  if (care === "none") return () => false;
  // The caller chooses the keys of a plain object in an argument.
  if (care === "object" && !record) return isCredentialName;
  return (name) => isPrivate(name) || isCredentialName(name);
}

function namedParts({ value }: Shape, search: Search, names: Names): (step: string, part: Shape) => boolean {
  if (value instanceof Map) {
    // Such as { name: "Authorization", value: "..." }.
    const isPair = [...value].some(([step, field]) => ["name", "key"].includes(fold(step)) && names(field.value));
    return (step) => names(step) || (isPair && fold(step) === "value");
  }
  if (!Array.isArray(value)) return () => false;
  const isPair = search.paired && value.length === 2 && names(value[0]?.value);
  const hasLines = isPairList(search.step);
  const nameOfLine = (line: unknown) => typeof line === "string" && /^([^=:]+)[=:]/.exec(line)?.[1];
  return (step, item) => (isPair && step === "1") || (hasLines && names(nameOfLine(item.value)));
}

/** The characters of one value in a receiver or a context that an approver can be expected to read. */
const maxReadable = 1024;

/** Marks the innermost parts that are too large to read. It returns about the length of what is then shown. */
export function markLarge(shape: Shape, limit = 4 * maxReadable): number {
  const hashed = hiddenPrefix.length + 64;
  if (shape.secret) return hashed;
  const own = typeof shape.value === "string" ? shape.value.length : 4;
  const size = partsOf(shape).reduce((sum, [step, part]) => sum + step.length + markLarge(part, maxReadable), own);
  shape.secret = size > limit;
  return shape.secret ? hashed : size;
}
