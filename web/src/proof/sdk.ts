// Verifies geneses, trust files and proofs with the TypeScript SDK, so that most pages need no WebAssembly.
// It gives the Go verifier's result or none. It never refuses, so a refusal has the same reason as on the command line.
import { checkAssertions, recordOfApproval } from "../../../sdk/typescript/src/approvers.js";
import { fromBase64, toHex } from "../../../sdk/typescript/src/bytes.js";
import { epochsOf, Verifier, type Proof } from "../../../sdk/typescript/src/proof.js";
import { isWellFormed, namesCommittees } from "./content.js";
import { isExactGenesis, isExactProof, isExactTrustFile, parseExact, type Genesis, type TrustFile } from "./exact.js";
import type { ProvenLeaf, Verification, Verified } from "./verifier.js";

/** Returns undefined if the Go verifier must decide. */
export async function verifyWithSdk(request: Verification): Promise<Verified | undefined> {
  try {
    return await confirm(request);
  } catch {
    return undefined; // the SDK has refused, or the browser offers no WebCrypto
  }
}

async function confirm({ genesis: text, knownCluster, file, pins = [] }: Verification): Promise<Verified | undefined> {
  const trusted = parseExact(text) as Genesis | TrustFile;
  if ("genesis" in trusted && !(isExactTrustFile(trusted) && namesCommittees(trusted.links))) return undefined;
  const genesis = "genesis" in trusted ? trusted.genesis : trusted;
  const verifier = await Verifier.create(trusted);
  // The SDK checks the founders' signatures, but not that a genesis is valid. A known id vouches for that.
  if (verifier.cluster !== knownCluster || !isExactGenesis(genesis)) return undefined;
  const named = { cluster: verifier.cluster, name: genesis.name };
  if (file === undefined) return named;

  const proof = parseExact(file) as Proof;
  if (!isExactProof(proof, genesis)) return undefined;
  const epochs = epochsOf(verifier);
  epochs.pin(pins);
  const leaf = await provenLeaf(verifier, genesis, proof);
  const shown = epochs.pins();
  return leaf && { ...named, leaf, ...(shown.length > 0 && { pins: shown }) };
}

async function provenLeaf(verifier: Verifier, genesis: Genesis, given: Proof): Promise<ProvenLeaf | undefined> {
  const verified = await verifier.verify(given);
  if (!namesCommittees(given.links) || !isWellFormed(verified)) return undefined;
  const approval = recordOfApproval(verified);
  if (approval) await checkAssertions(verified, approval);

  const { event, answer, epoch, signers, proof } = verified;
  const [, size, root = ""] = proof.leaf.note.split("\n");
  const voters = votersByEpoch(genesis, proof);
  return {
    record: (event ?? null) as ProvenLeaf["record"],
    ...(answer && { answer }),
    size: Number(size),
    root: toHex(fromBase64(root)),
    attested: { epoch, signers, voters: voters.get(epoch) ?? 0 },
    tolerated: tolerated(voters, Math.min(epochsOf(verifier).pinned, verifier.epoch)),
    ...(genesis.restores && { restores: genesis.restores }),
  };
}

/** How many voters each epoch has, by the links of a verified proof. */
function votersByEpoch(genesis: Genesis, { links }: Proof): Map<number, number> {
  const founders = { epoch: (genesis.restores?.at(-1)?.epoch ?? 0) + 1, voters: genesis.voters };
  const changes = (links ?? []).map((link) => link.text?.data as typeof founders);
  return new Map([founders, ...changes].map(({ epoch, voters }) => [epoch, voters.length]));
}

/** How many Byzantine voters every epoch tolerates, from the given one on. */
function tolerated(voters: Map<number, number>, since: number): number {
  const counts = [...voters].filter(([epoch]) => epoch >= since).map(([, count]) => count);
  return Math.floor((Math.min(...counts) - 1) / 3);
}
