// A program written for the TypeScript SDK of 0.6.0. It must keep compiling and working unchanged.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AlreadyStartedError, currentApproval, NotApprovedError, PendingError, ProofError, RefusedError, requireApproval, Secret, Verifier } from "deliberd";
import type { AgoraProposeParams, Call, Client, Decision, Handle, Rule } from "deliberd";
import { Cluster } from "deliberd/testing";

const both: Rule = { approvers: ["kim", "lee"], approvals: 2 };
const files = mkdtempSync(join(tmpdir(), "program-"));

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
  const { event } = await verifier.verify(proof);
  assert.deepEqual((event?.data as { approval: { approved_by: string[] } }).approval.approved_by, ["kim", "lee"]);

  writeFileSync(join(files, "trusted.json"), JSON.stringify(genesis));
  writeFileSync(join(files, "proof.json"), proof);
  await cluster.run("proof", "verify", join(files, "proof.json"), "--trust", join(files, "trusted.json"));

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

/** A request with an id is refused, corrected, approved, collected from the queue and run once. */
async function runRequestOnce(cluster: Cluster, client: Client) {
  const refused = await client.request("refund", { cents: 900 }, { id: "refund-17", ...both });
  assert.equal((await cluster.voting({ kim: "no" }, () => refused.wait(), { reason: "too much" })).outcome, "rejected");
  const corrected = await refused.askAgain({ cents: 90 });
  assert.ok((await cluster.voting({ kim: "yes", lee: "yes" }, () => corrected.wait())).approved);

  const paid: unknown[] = [];
  const pay = (handle: Handle) => {
    assert.deepEqual(currentApproval()?.approvedBy, ["kim", "lee"]);
    paid.push([handle.idempotencyKey, handle.arguments.cents]);
  };
  for await (const handle of client.decided("refund", { wait: false })) await handle.run(pay);
  const again = await client.getRequest("refund-17");
  assert.deepEqual([again.status, again.result, again.earlier.length], ["approved", "ran", 1]);
  await assert.rejects(again.run(pay), AlreadyStartedError);
  assert.deepEqual(paid, [["refund-17", 90]]);

  const unwanted = await client.request("refund", { cents: 1 }, { id: "refund-18", ...both });
  await unwanted.withdraw("the customer has kept it");
  assert.equal((await client.getRequest("refund-18")).status, "withdrawn");
}

/** A call is named by its id, its context and its receiver, and runs once. */
async function nameACall(cluster: Cluster, client: Client) {
  type Amount = { cents: number };
  const policy = (call: Call<Amount>) => (call.arguments.cents <= 5 ? null : { approvers: ["kim"], startWithinMs: 600_000 });
  const names = { id: () => "order-A", context: () => ({ shop: "main" }), receiver: { id: "A" } };
  const cancel = client.guard("cancel", ({ cents }: Amount) => cents, policy, names);
  assert.equal(await cancel({ cents: 5 }), 5);
  assert.equal(await cluster.voting({ kim: "yes" }, () => cancel({ cents: 250 })), 250);
  const repeat = await cancel({ cents: 250 }).catch((error: unknown) => error);
  assert.ok(repeat instanceof AlreadyStartedError);
  const { call, lapsed } = repeat.decision;
  assert.deepEqual([call.arguments.$self, call.arguments.$context, lapsed], [{ id: "A" }, { shop: "main" }, undefined]);
}

async function supplyASecret(cluster: Cluster, client: Client) {
  await client.request("login", { user: "root", password: new Secret("hunter2") }, { id: "login-1", ...both });
  const handle = await client.getRequest("login-1");
  assert.ok((await cluster.voting({ kim: "yes", lee: "yes" }, () => handle.wait())).decidedMs > 0);
  assert.doesNotMatch(JSON.stringify(handle.call), /hunter2/);
  await handle.supply({ password: new Secret("hunter2") });
  assert.equal(await handle.run((handle) => (handle.arguments.password as Secret<string>).value), "hunter2");
}

/** A domain's rule decides, and a verifier demands that rule and the approvers' own signatures. */
async function approveUnderARule(cluster: Cluster, client: Client) {
  writeFileSync(join(files, "pay.yaml"), "domain: acme.pay\nrule: {groups: [{need: 2, members: [kim, lee]}]}\n");
  await cluster.run("domain", "set", join(files, "pay.yaml"), "--yes", "--as", "operator");
  await cluster.run("agent", "grant", "program", "acme.pay", "--authority", "0", "--trust", "0", "--as", "operator");
  const decision = await cluster.voting({ kim: "yes", lee: "yes" }, () =>
    client.approve("pay", { cents: 8 }, { domain: "acme.pay", approvals: 2 }),
  );
  const lines = await Promise.all(["kim", "lee"].map((name) => cluster.run("proof", "key", "--as", name)));
  const { genesis } = await client.query<{ genesis: unknown }>("membership.genesis");
  const verified = await (await Verifier.create(genesis)).verify(JSON.stringify(decision.proof));
  const expected = { call: decision.call, rule: "acme.pay", approvals: 2, keys: lines.join("\n") };
  assert.deepEqual(await requireApproval(verified, expected), ["kim", "lee"]);
}

const cluster = await Cluster.start({ nodes: 4 });
try {
  const client = cluster.client();
  await verifyOffline(cluster, client, await approve(cluster, client));
  await guard(cluster, client);
  await takePart(cluster, client);
  await runRequestOnce(cluster, client);
  await nameACall(cluster, client);
  await supplyASecret(cluster, client);
  await approveUnderARule(cluster, client);
  const { fsm_version } = await client.membership.members();
  console.log(JSON.stringify({ sdk: import.meta.resolve("deliberd"), fsm_version }));
} finally {
  await cluster.close();
  rmSync(files, { recursive: true });
}
