// What a weaker round, a stale handle, a faulty node or an erasure can do to a request.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Cluster } from "deliberd/testing";
import { all, allow, ask, both, first, proxy, until, via, vote } from "./support.js";

let cluster;
before(async () => (cluster = await Cluster.start()));
after(() => cluster.close());

const kim = { approvers: ["kim"] };
const idsOf = async (items) => (await all(items)).map(({ id }) => id);

async function decide(id, choice = "yes", rule = kim) {
  const handle = await cluster.client().request(id, { cents: 0 }, { ...rule, id });
  await vote(cluster, handle.subject, { kim: choice });
  await handle.refresh();
  return handle;
}

/** Two requests that one standing approval has covered. */
async function covered(tool, rule) {
  const request = (n) => cluster.client().request(tool, { n }, { ...both, ...rule, standing: true, id: `${tool} ${n}` });
  await allow(cluster, (await request(0)).subject);
  return [await request(1), await request(2)];
}

test("an approval needs the domain and the vetoers of the policy", async () => {
  const [client, operator, vetoers] = [cluster.client(), cluster.client("operator"), ["lee"]];
  await operator.membership.claim({ pattern: "finance", owners: ["operator"] });
  await operator.registry.grant({ principal: "program", pattern: "finance", authority: 0, trust: 0 });
  await operator.registry.grant({ principal: "kim", pattern: "finance", authority: 1, trust: 1 });
  const run = async (id, rule, work = assert.fail) =>
    (await client.getRequest(id, { policy: { ...rule, standing: true } })).run(work);
  for (const { id } of [await decide("weak", "yes", { ...kim, vetoers }), (await covered("use", { vetoers }))[0]]) {
    await assert.rejects(run(id, { domain: "finance" }), { code: "not_approved", message: /domain finance/ });
    await assert.rejects(run(id, { ...kim, vetoers: ["ada", "lee"] }), { message: /ada could not/ });
    assert.ok(await run(id, { ...kim, vetoers, timeoutMs: 5000, reason: "new" }, () => true));
  }
  await decide("strong", "yes", { domain: "finance", vetoers: ["ada", "lee"] });
  assert.ok(await run("strong", { domain: "finance", vetoers }, () => true));

  await vote(cluster, await ask(client, "deployed", {}, { ...kim, approvals: 1, callId: "1" }), { kim: "yes" });
  await assert.rejects(client.approve("deployed", {}, { domain: "finance", callId: "1", waitMs: 0 }), {
    code: "undecided",
  });
});

test("a revoked vetoer blocks no call", async () => {
  await cluster.run("agent", "new", "gone");
  await cluster.run("agent", "register", "gone", "--as", "operator");
  await cluster.run("agent", "revoke", "gone", "--reason", "left", "--as", "operator");
  const rule = { ...kim, vetoers: ["gone"] };
  await decide("revoked", "yes", rule);
  const handle = await cluster.client().getRequest("revoked", { policy: { ...rule, timeoutMs: 5000 } });
  assert.ok(await handle.run(() => true));
});

test("invented votes change nothing and cost little", async (t) => {
  for (const choice of ["yes", "no"]) {
    const { id } = await decide(`view ${choice}`, choice);
    let proofs = 0;
    const liar = await proxy(t, cluster, async (method, _, forward) => {
      const response = await forward();
      if (method === "node.proof") proofs++;
      if (method !== "agora.get") return response;
      for (let n = 0; n < 500; n++) response.result.votes[`x${n}`] = { agentId: `x${n}`, choice: "yes", castAt: 1 };
      return response;
    });
    const { decision } = await via(cluster, [liar, ...cluster.nodes]).getRequest(id);
    assert.deepEqual(decision.reasons, [{ by: "kim", kind: choice, reason: `kim says ${choice}` }]);
    assert.ok(proofs < 8, `${proofs} proofs`);
  }
});

test("events of one time are told apart without the stream", async (t) => {
  const handles = await covered("batch");
  for (const handle of handles) await handle.run(() => undefined);
  const { decided_ms } = await cluster.client().gate.request({ id: handles[0].id });
  const inOneBatch = (_, params, forward) => {
    const byTimeAlone = !("skip" in params) && params.type?.startsWith("gate.");
    return forward(byTimeAlone ? { ...params, since_ms: decided_ms } : params);
  };
  const node = await proxy(t, cluster, inOneBatch, () => undefined);
  const read = await via(cluster, node).getRequest(handles[1].id);
  assert.deepEqual([read.status, read.result, read.arguments], ["standing", "ran", { n: 2 }]);
});

test("a false list costs a bounded number of queries", async () => {
  const { id } = await decide("listed");
  const record = await cluster.client().gate.request({ id });
  const padded = (n) => String(n).padStart(5, "0");
  const ways = {
    repeats: () => Array(100).fill(id),
    "is huge": () => Array.from({ length: 5000 }, (_, n) => padded(n)),
    drips: (page) => (page % 2 ? [padded(page)] : []),
    "is stale": (page) => Array.from({ length: 100 }, (_, n) => `${padded(page)} ${padded(n)}`),
  };
  for (const [way, idsOn] of Object.entries(ways)) {
    let [pages, reads] = [0, 0];
    const liar = "http://127.0.0.1:1"; // only a name: `lying` responds for it
    const lying = async (url, options) => {
      const { method, params } = JSON.parse(options.body);
      if (method === "gate.request" && params.id !== id) {
        reads++; // as if these ids had been finished
        return globalThis.Response.json({ result: { ...record, id: params.id, finished: true, result: "ran" } });
      }
      if (method !== "gate.requests" || !url.startsWith(`${liar}/`)) {
        return fetch(url.replace(`${liar}/`, `${cluster.nodes[0]}/`), options);
      }
      const requests = idsOn(++pages).map((each, n) => ({ ...record, id: each, call_sha256: `${pages} ${n}` }));
      return globalThis.Response.json({ result: { requests, next: `${padded(pages)}~` } });
    };
    const client = via(cluster, [liar, ...cluster.nodes], { fetch: lying });
    assert.deepEqual(await idsOf(client.decided(id, { wait: false })), [id], way);
    assert.ok(pages <= 100 && reads <= 2 * 201, `${way}: ${pages} pages, ${reads} reads`);
  }
});

test("the queue accepts the nodes' order of ids", async () => {
  const ids = ["\uff21", "\u{1f600}"];
  for (const id of ids) await decide(id);
  assert.deepEqual(await idsOf(cluster.client().decided(ids, { wait: false })), ids);
});

test("the queue waits for its first node, but not for something else", async (t) => {
  const { mock } = t.mock.method(console, "warn", () => undefined);
  const { id } = await decide("start-up");
  const late = await proxy(t, cluster, (_, __, forward) => (mock.callCount() ? forward() : undefined));
  assert.equal((await first(via(cluster, late, { patienceMs: 0 }).decided(id))).id, id);
  const other = await proxy(t, cluster, () => "a web page");
  await assert.rejects(first(via(cluster, other).decided(id)), { message: /not a deliberd node/ });
});

test("a stale not_run leaves a second attempt alone, and a function's own report stands", async () => {
  const handle = await decide("retried");
  await assert.rejects(handle.run(() => Promise.reject(new Error("timeout")), { retryAfterMs: 0 }), /timeout/);
  const stale = await cluster.client().getRequest("retried");
  const work = async () => {
    await assert.rejects(stale.report("not_run"), { code: "already_started" });
    await handle.report("failed");
  };
  await handle.run(work, { retryAfterMs: 0 });
  assert.equal((await cluster.client().getRequest("retried")).result, "failed");
});

test("a stale not_run leaves a running call alone", async () => {
  const [handle, stale] = [await decide("stale"), await cluster.client().getRequest("stale")];
  const { decision } = stale;
  await handle.run(async () => {
    await assert.rejects(stale.report("not_run"), { code: "already_started" });
    await cluster.client().report({ ...decision, approved: false }, "not_run");
  });
  assert.equal((await cluster.client().getRequest("stale")).result, "ran");
});

test("an erased request leaves the queue by itself only if it cannot run", async (t) => {
  t.mock.method(console, "warn", () => undefined);
  const [client, ids] = [cluster.client(), ["erased no", "erased yes"]];
  const handles = [await decide(ids[0], "no"), await decide(ids[1])];
  for (const { subject } of handles) await cluster.run("retention", "erase", "agora", subject, "--as", "operator");
  for (const { subject: roundId } of handles) await until(async () => !(await client.agora.get({ roundId }).catch(() => false)));
  assert.deepEqual(await idsOf(client.decided(ids, { wait: false })), []);
  assert.deepEqual(await idsOf(client.gate.requests({ tools: ids })), ["erased yes"]);
});
