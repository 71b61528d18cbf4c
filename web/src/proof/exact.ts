// The Go verifier reads a file strictly, while the SDK ignores what no signature covers, such as an unknown field.
// These checks recognize the forms that both read alike. They may fail for a valid file, which Go then verifies.
import { utf8 } from "../../../sdk/typescript/src/bytes.js";
import { canonical } from "../../../sdk/typescript/src/canonical.js";
import type { Proof } from "../../../sdk/typescript/src/proof.js";
import { hasShape, maxBytes } from "./shape.js";

export type Genesis = NonNullable<Proof["genesis"]> & { name: string };

export interface TrustFile {
  genesis: Genesis;
  links: Proof["links"];
  note: string;
}

const stringOrSpace = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

/** Parses JSON, with its fields in canonical order. It throws if parsing loses something, such as a repeated field. */
export function parseExact(text: string): unknown {
  if (text.length > maxBytes || utf8(text).length > maxBytes) throw new RangeError("the file is too large");
  const value: unknown = JSON.parse(text);
  const sorted = canonical(value);
  const compact = text.replace(stringOrSpace, (_, quoted?: string) => (quoted ? JSON.stringify(JSON.parse(quoted)) : ""));
  if (compact !== sorted && compact !== JSON.stringify(value)) throw new SyntaxError("the JSON has another spelling");
  return JSON.parse(sorted);
}

const voterLine = /^— \w+ [A-Za-z0-9+/]{112}$/;
/** Every node's id begins with 12D3KooW. */
const witnessLine = /^— (?!12D3KooW)[!-~]+ [A-Za-z0-9+/]{102}==$/;

/** The SDK skips signatures of any other length than a voter's, and Go refuses some of them. */
function isCheckpoint(note: string): boolean {
  const signatures = note.split("\n").slice(4, -1);
  return signatures.length > 0 && signatures.every((line) => voterLine.test(line) || witnessLine.test(line));
}

/** The link of a recovery has no checkpoint, so it fails: only Go checks the leaves that gave its signers their keys. */
function isSignedLeaf({ text, note }: Proof["leaf"]): boolean {
  return isCheckpoint(note) && (text === undefined || hasShape(text, "fsm.Record"));
}

/** A cluster's id covers all of its genesis but the signatures, of which the SDK reads only the founders'. */
export function isExactGenesis(genesis: Genesis): boolean {
  return hasShape(genesis, "membership.Genesis") && Object.keys(genesis.signatures ?? {}).length === genesis.operators.length;
}

export function isExactTrustFile(file: TrustFile): boolean {
  return hasShape(file, "trustfile.File") && (file.links ?? []).every(isSignedLeaf) && isCheckpoint(file.note);
}

/** The proof of a restored cluster may have a copy of the trusted genesis. */
export function isExactProof(proof: Proof, genesis: Genesis): boolean {
  return (
    hasShape(proof, "proof.Proof") &&
    [...(proof.links ?? []), proof.leaf].every(isSignedLeaf) &&
    (proof.genesis === undefined || canonical(proof.genesis) === canonical(genesis))
  );
}
