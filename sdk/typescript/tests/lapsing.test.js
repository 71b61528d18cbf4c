// Approvals that no longer start their call, and call ids that ask again.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Cluster } from "deliberd/testing";
import { CallRequest } from "../dist/ai-request.js";
import { hasExpired } from "../dist/approval.js";
import { Caller } from "../dist/caller.js";
import { all, ask, proxy, until, via, vote } from "./support.js";

let cluster, client;
before(async () => (client = (cluster = await Cluster.start()).client()));
after(() => cluster.close());

const kim = { approvers: ["kim"] };
const revoke = (name) => cluster.run("agent", "revoke", name, "--reason", "left", "--as", "operator");
const queue = (tool, policy) => all(client.decided(tool, { policy, wait: false }));

/** Asks for a call, has its first approver answer, and returns its round. */
async function answer(tool, options, choice = "yes") {
  const subject = await ask(client, tool, {}, { approvals: 1, ...options });
  await vote(cluster, subject, { [options.approvers[0]]: choice });
  return subject;
}

/** What the adapter does when a framework replays a call. */
function replay(tool, id, rule, retryAfterMs) {
  const request = new CallRequest(new Caller(client.session), id, { pause: true, retryAfterMs });
  return request.decide({ tool, arguments: {}, unseen: "" }, rule, true);
}

test("a request that starts too late does not run, and leaves the queue", async () => {
  const rule = { ...kim, startWithinMs: 1000 };
  const [held, subject] = [await answer("held", rule), await answer("late", { ...rule, id: "late" })];
  await until(async () => (await client.gate.request({ id: "late" })).status !== "approved");
  const [handle] = await queue("late", rule);
  await assert.rejects(handle.run(assert.fail), { name: "NotApprovedError", code: "approval_lapsed" });
  assert.equal(handle.decision.decidedMs, (await client.agora.get({ roundId: subject })).resolution.resolvedAt);
  assert.deepEqual(await queue("late"), []);
  assert.deepEqual((await handle.askAgain()).earlier, [{ subject, status: "withdrawn", result: "not_run" }]);
  assert.notEqual(await answer("held", rule), held);
});

test("asking again under a refused rule loses no request", async () => {
  await answer("misspelt", { ...kim, id: "misspelt" });
  await revoke("cyd");
  const handle = await client.getRequest("misspelt", { policy: kim });
  const either = (name) => ({ approvers: ["kim", name], approvals: 1 });
  for (const rule of [either("le"), { approvers: ["cyd"] }, { vetoers: ["le"] }, { domain: "opps" }]) {
    await assert.rejects(handle.askAgain(undefined, rule), { code: "invalid_proposal" });
    assert.equal((await client.getRequest("misspelt")).status, "approved");
  }
  const note = /is now withdrawn, and askAgain continues it/;
  await assert.rejects(handle.askAgain(undefined, { domain: "ops.deploy", approvals: 50 }), { message: note, stack: note });
  assert.equal((await queue("misspelt")).length, 1); // a worker finishes it meanwhile
  const again = await (await handle.askAgain()).askAgain(undefined, either("cyd"));
  await vote(cluster, again.subject, { kim: "yes" });
  assert.equal(await again.run(() => "ran"), "ran");
});

test("a revoked yes starts nothing, and retries nothing", async () => {
  const ada = { approvers: ["ada"] };
  for (const id of ["started", "unstarted"]) await answer("revoked", { ...ada, id });
  const [started, unstarted] = await queue("revoked");
  assert.ok((await client.approve("revoked", {}, { ...ada, id: "started" })).approved);
  await revoke("ada");
  await assert.rejects(unstarted.run(assert.fail), { name: "NotApprovedError", code: "approval_revoked" });
  await assert.rejects(started.run(assert.fail, { retryAfterMs: 0 }), /AlreadyStartedError.*not tried again/);
  assert.equal((await replay("revoked", "started", ada, 0)).lapsed, "approval_revoked");
  assert.equal((await queue("revoked")).length, 2);
  assert.deepEqual((await queue("revoked")).map(({ id }) => id), ["started"]);
});

test("a call without an id is checked at its start", async (t) => {
  const subject = await answer("unnamed", { approvers: ["ben"] });
  const node = await proxy(t, cluster, async (method, params, forward) => {
    if (method === "gate.consume" && params.body.approved) await revoke("ben");
    return forward();
  });
  const { approved, outcome, lapsed } = await via(cluster, node).approve("unnamed", {}, { approvers: ["ben"] });
  assert.deepEqual([approved, outcome, lapsed], [false, "withdrawn", "approval_revoked"]);
  assert.equal((await client.gate.get({ gate: "program", subject })).result, "not_run");
});

test("an approval has no more time to start than the policy allows", async () => {
  await answer("pay", { ...kim, id: "unlimited" });
  await answer("pay", { ...kim, id: "limited", startWithinMs: 6e5 });
  for (const [id, ms, meets] of [["unlimited", 6e5, false], ["limited", 5e5, false], ["limited", 6e5, true]]) {
    assert.equal((await client.getRequest(id, { policy: { ...kim, startWithinMs: ms } })).decision.approved, meets);
  }
  for (const startWithinMs of [0, undefined, null, "6000", NaN, Infinity]) {
    await assert.rejects(client.approve("pay", {}, { ...kim, startWithinMs }), /startWithinMs is a time/);
  }
});

test("not_run cannot be reported over the retry of another worker", async (t) => {
  t.mock.method(console, "warn", () => undefined);
  await answer("pay", { ...kim, id: "overtaken" });
  const first = await client.approve("pay", {}, { ...kim, id: "overtaken" });
  await (await client.getRequest("overtaken")).run(() => client.report(first, "not_run"), { retryAfterMs: 0 });
  assert.equal((await client.getRequest("overtaken")).result, "ran");
});

test("only a used call id asks again after the timeout", async () => {
  const approve = (options) => client.approve("nightly", {}, { ...kim, waitMs: 0, ...options });
  await answer("nightly", { ...kim, callId: "refused" }, "no");
  for (const name of [{ id: "kept" }, { callId: "used" }, { callId: "unused" }]) {
    await answer("nightly", { ...kim, ...name });
  }
  assert.ok((await approve({ id: "kept" })).approved);
  const { startedMs } = await approve({ callId: "used" });
  assert.equal((await approve({ callId: "used" })).result, "unknown");

  const short = { ...kim, timeoutMs: 1000 };
  await until(() => Date.now() > startedMs + short.timeoutMs);
  assert.ok((await approve({ ...short, callId: "unused" })).approved);
  assert.equal((await approve({ ...short, id: "kept" })).result, "unknown");
  assert.equal((await replay("nightly", "kept", short)).result, "unknown");
  for (const [callId, status] of Object.entries({ used: "approved", refused: "rejected" })) {
    const { id } = await approve({ ...short, callId }).catch((error) => error.details); // pending, or timed out by now
    assert.equal((await client.getRequest(id)).call.arguments.$earlier[0].status, status);
  }
});

test("a call id that has started late gets its timeout once more", () => {
  const [hour, state] = [3_600_000, { decision: { call: { id: "0".repeat(26) } } }];
  const started = (ago) => ({ state, fields: { status: "approved", result: "ran", started_ms: Date.now() - ago } });
  assert.deepEqual([hasExpired(started(0), hour), hasExpired(started(hour), hour)], [false, true]);
});
