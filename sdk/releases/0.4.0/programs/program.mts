// A program written for the TypeScript SDK of 0.4.0. It must keep compiling and working unchanged.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { NotApprovedError, PendingError, ProofError, RefusedError, Verifier } from "deliberd";
import type { AgoraProposeParams, Client, Decision, Rule } from "deliberd";
import { Cluster } from "deliberd/testing";

const both: Rule = { approvers: ["kim", "lee"], approvals: 2 };

/** A request outlasts its first attempt, and two people approve it. */
async function approve(cluster: Cluster, client: Client): Promise<Decision> {
  const pending = await client.approve("pay", { cents: 7 }, { ...both, waitMs: 0 }).catch((error: unknown) => error);
  assert.ok(pending instanceof PendingError);
  const decision = await cluster.voting({ kim: "yes", lee: "yes" }, () => client.approve("pay", { cents: 7 }, both));
  assert.deepEqual([decision.approved, decision.approvedBy], [true, ["kim", "lee"]]);
  assert.equal(decision.subject, pending.details.subject);
  await client.report(decision, "ran");
  return decision;
}

async function verifyOffline(cluster: Cluster, client: Client, decision: Decision) {
  const { genesis } = await client.query<{ genesis: unknown }>("membership.genesis");
  const verifier = await Verifier.create(genesis);
  const proof = JSON.stringify(decision.proof);
  const { event, signers } = await verifier.verify(proof);
  assert.deepEqual((event?.data as { approval: { approved_by: string[] } }).approval.approved_by, ["kim", "lee"]);
  assert.ok(signers.length >= 3);

  writeFileSync(join(cluster.dir, "trusted.json"), JSON.stringify(genesis));
  writeFileSync(join(cluster.dir, "proof.json"), proof);
  await cluster.run("proof", "verify", "proof.json", "--trust", "trusted.json");

  const forged = verifier.verify(proof.replaceAll('"lee"', '"eve"'));
  await assert.rejects(forged, (error) => error instanceof ProofError && error.code === "wrong_proof");
}

async function guard(cluster: Cluster, client: Client) {
  const paid: number[] = [];
  const pay = client.guard("pay", ({ cents }: { cents: number }) => paid.push(cents), both);
  await cluster.voting({ kim: "yes", lee: "yes" }, () => pay({ cents: 1 }));
  const refusal = await cluster
    .voting({ kim: "yes", lee: "no" }, () => pay({ cents: 1000 }), { reason: "too much" })
    .catch((error: unknown) => error);
  assert.ok(refusal instanceof NotApprovedError);
  assert.deepEqual(refusal.decision.objections.map(({ by, reason }) => [by, reason]), [["lee", "too much"]]);
  assert.deepEqual(paid, [1]);
}

async function first<T>(items: AsyncIterable<T>, wanted: (item: T) => boolean): Promise<T> {
  for await (const item of items) if (wanted(item)) return item;
  throw new Error("the wanted item is missing");
}

/** Uses typed methods, a list, the inbox, events and a refusal. */
async function takePart(cluster: Cluster, client: Client) {
  const proposal: AgoraProposeParams = { action: { deploy: "4.2.0" }, voters: ["ada", "ben"], approvals: 2 };
  const { roundId } = (await client.agora.propose(proposal)).result;
  await first(client.agora.list({ status: "pending", limit: 1 }), (row) => row.roundId === roundId);
  for (const name of ["ada", "ben"]) {
    const request = await first(cluster.client(name).inbox(), ({ subject }) => subject === roundId);
    assert.deepEqual([request.kind, request.sender], ["agora.vote", "program"]);
    await request.answer({ choice: "yes" });
  }
  const resolved = await first(client.events({ since: 0, subject: roundId }), ({ type }) => type === "agora.resolved");
  const { event } = await client.prove(resolved.index);
  assert.equal((event?.data as { resolution: { outcome: string } }).resolution.outcome, "approved");
  await assert.rejects(client.agora.get({ roundId: "program/none" }), RefusedError);
}

const cluster = await Cluster.start({ nodes: 4 });
try {
  const client = cluster.client();
  await verifyOffline(cluster, client, await approve(cluster, client));
  await guard(cluster, client);
  await takePart(cluster, client);
  const { fsm_version } = await client.membership.members();
  console.log(JSON.stringify({ sdk: import.meta.resolve("deliberd"), fsm_version }));
} finally {
  await cluster.close();
}
