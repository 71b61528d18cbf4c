import { html, nothing } from "lit";
import { count, nodeName, number } from "../ui/format.js";
import { errorNotice, facts, notice } from "../ui/layout.js";
import { acceptRecovery, ProofError, type Attested, type Quorum } from "./verifier.js";

export const signers = (quorum: Quorum) =>
  html`${quorum.signers.length} of ${count(quorum.voters, "voting node")}, in epoch ${quorum.epoch}
    <div class="row muted">${quorum.signers.map(nodeName)}</div>`;

/** Who vouches for a result, in a sentence. */
export function vouching({ attested }: Attested): string {
  return attested.voters === 1 ? "The cluster's one node has signed it." : `${attested.signers.length} of the cluster's ${attested.voters} nodes have signed it.`;
}

/** Who signed the log that a proof rests on, and what weakens that. */
export const attestation = (proof: Attested, ...more: [string, unknown][]) =>
  facts([
    ["Signed by", signers(proof.attested)],
    ["Checkpoint", html`${count(proof.size, "leaf", "leaves")}, root <code class="nowrap" title=${proof.root}>${proof.root.slice(0, 12)}…</code>`],
    ["Tolerates", proof.tolerated > 0 ? count(proof.tolerated, "Byzantine node") : "no Byzantine node, since the cluster has or has had fewer than four"],
    ["Recoveries", proof.recoveries?.length ? `${number(proof.recoveries.length)}, which you have accepted` : undefined],
    ["Restores", proof.restores?.length ? `the log continues from ${count(proof.restores.length, "backup")}` : undefined],
    ...more,
  ]);

/** Why a check failed, and what the person can do. */
export function proofFailure(error: unknown, retry: () => void) {
  const recovery = error instanceof ProofError ? error.recovery : undefined;
  if (!recovery) return errorNotice(error, retry);
  const accept = () => {
    acceptRecovery(recovery);
    retry();
  };
  return notice("warn", "The proof leads through a recovery from a lost quorum",
    html`<p>${error instanceof Error ? error.message : nothing}. Confirm its hash with the cluster's operators: <code>${recovery}</code></p>
      <button class="small" @click=${accept}>Accept this recovery</button>`);
}
