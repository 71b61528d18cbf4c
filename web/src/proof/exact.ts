// The Go verifier reads a file strictly, while the SDK ignores what no signature covers, such as an unknown field.
// These checks recognize the forms that both read alike. They may fail for a valid file, which Go then verifies.
import { utf8 } from "../../../sdk/typescript/src/bytes.js";
import { canonical, isPlain } from "../../../sdk/typescript/src/canonical.js";

/** canon.MaxBytes in Go. */
const maxBytes = 1 << 20;

const stringOrSpace = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

/** Parses JSON, with its fields in canonical order. It throws if parsing loses something, such as a repeated field. */
export function parseExact(text: string): unknown {
  if (text.length > maxBytes || utf8(text).length > maxBytes) throw new RangeError("the file is too large");
  const value: unknown = JSON.parse(text);
  const sorted = canonical(value);
  const compact = text.replace(stringOrSpace, "$1");
  if (compact !== sorted && compact !== JSON.stringify(value)) throw new SyntaxError("the JSON has another spelling");
  return JSON.parse(sorted);
}

/** Whether an object has no other fields than these. The SDK notices a missing one. */
function hasOnly(value: unknown, names: string[]): value is Record<string, unknown> {
  return isPlain(value) && Object.keys(value).every((name) => names.includes(name));
}

const voterLine = /^— \w+ [A-Za-z0-9+/]{112}$/;
/** Every node's id begins with 12D3KooW. */
const witnessLine = /^— (?!12D3KooW)[!-~]+ [A-Za-z0-9+/]{102}==$/;

/** The SDK skips signatures of any other length than a voter's, and Go refuses some of them. */
function isCheckpoint(note: unknown): boolean {
  if (typeof note !== "string") return false;
  const signatures = note.split("\n").slice(4, -1);
  return signatures.length > 0 && signatures.every((line) => voterLine.test(line) || witnessLine.test(line));
}

/** The link of a recovery has no checkpoint, so it fails: only Go checks the leaves that gave its signers their keys. */
function isSignedLeaf(leaf: unknown): boolean {
  return hasOnly(leaf, ["text", "hash", "index", "path", "note"]) && isCheckpoint(leaf.note);
}

const areSignedLinks = (links: unknown) => links === null || (Array.isArray(links) && links.every(isSignedLeaf));

/** A cluster's id covers all of its genesis but the signatures, of which the SDK reads only the founders'. */
export function hasExactSignatures(genesis: { operators: unknown[]; signatures: object | null }): boolean {
  const signatures = Object.values(genesis.signatures ?? {});
  return signatures.length === genesis.operators.length && signatures.every((each) => typeof each === "string");
}

export function isExactTrustFile(file: unknown): boolean {
  return hasOnly(file, ["trust", "genesis", "links", "note"]) && areSignedLinks(file.links) && isCheckpoint(file.note);
}

/** The proof of a restored cluster may have a copy of the trusted genesis. */
export function isExactProof(proof: unknown, genesis: object): boolean {
  return (
    hasOnly(proof, ["v", "cluster", "links", "leaf", "answer", "genesis"]) &&
    areSignedLinks(proof.links) &&
    isSignedLeaf(proof.leaf) &&
    (proof.answer === undefined || hasOnly(proof.answer, ["text", "index", "count", "path"])) &&
    (proof.genesis === undefined || canonical(proof.genesis) === canonical(genesis))
  );
}
