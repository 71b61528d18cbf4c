import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { ProofError, RefusedError, Verifier } from "deliberd";
import { all, first, proxy, start, via } from "./support.js";

const propose = (client, id, voters = ["ada"]) => client.agora.propose({ id, action: { n: 1 }, voters, approvals: 1 });

test("every method is there, a write is verified, and a list pages itself", async (t) => {
  const client = (await start(t)).client();
  for (const { name } of (await client.rpc.discover()).methods) {
    const [group, verb] = name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()).split(".");
    assert.equal(typeof client[group][verb], "function", name);
  }
  const ids = ["r0", "r1", "r2", "r3", "r4"];
  for (const id of ids) assert.ok((await propose(client, id)).proof.answer);
  assert.deepEqual((await all(client.agora.list({ limit: 2 }))).map(({ roundId }) => roundId), ids.map((id) => `program/${id}`));
  await assert.rejects(client.agora.get({ roundId: "program/none" }), (error) => error instanceof RefusedError && error.code === "not_found" && error.fix !== "");
  await assert.rejects(first(client.events({ since: 1e9 })), { code: "beyond_log" });
});

test("a write whose response is lost is sent again, and runs once", async (t) => {
  const cluster = await start(t);
  const sent = [];
  const lossy = await proxy(t, cluster, async (method, params, forward) => {
    const response = await forward();
    return method === "agora.propose" ? void sent.push(params.id) : response;
  });
  const { actionId } = await propose(via(cluster, [lossy, ...cluster.nodes]));
  assert.deepEqual(sent, [actionId]);
  const unknown = await propose(via(cluster, lossy, { patienceMs: 300 }), "later").catch((error) => error);
  assert.equal((await cluster.client().submit(unknown.action)).result.roundId, "program/later");
  assert.equal((await all(cluster.client().agora.list())).length, 2);
});

test("a node can neither change a write's result nor pass off a refusal as one", async (t) => {
  const cluster = await start(t);
  const client = via(cluster, await proxy(t, cluster, async (method, params, forward) => {
    const response = await forward();
    if (method === "agora.vote") return { result: { proof: await cluster.client().node.proof({ action: params.id }) } };
    return method === "agora.propose" ? { result: { ...response.result, result: "forged" } } : response;
  }));
  assert.equal((await propose(client, "r")).result.roundId, "program/r");
  await assert.rejects(client.agora.vote({ roundId: "program/none", choice: "yes" }), { code: "unproven" });
});

test("the genesis of another cluster is not trusted", async (t) => {
  const [cluster, other] = [await start(t), await start(t)];
  assert.ok(await propose(via(cluster, [...other.nodes, ...cluster.nodes]), "r"));
  const mostlyGone = via(cluster, [...other.nodes, "http://127.0.0.1:1"]);
  await assert.rejects(mostlyGone.prove(0, { patienceMs: 500 }), { code: "wrong_cluster" });
  const result = await other.client().membership.genesis();
  await assert.rejects(via(cluster, await proxy(t, cluster, () => ({ result }))).prove(0), { name: "ProofError", code: "wrong_cluster" });
});

test("a lost node does not hide a recovery", async (t) => {
  const cluster = await start(t);
  const recovered = new ProofError("recovery_not_accepted", "epoch 2 was opened by a recovery", "accept it");
  t.mock.method(Verifier.prototype, "verify", () => Promise.reject(recovered));
  await assert.rejects(via(cluster, [...cluster.nodes, "http://127.0.0.1:1"]).prove(0, { patienceMs: 3_600_000 }), recovered);
});

test("a frozen node is passed over, and an absent one is named", async (t) => {
  const cluster = await start(t);
  const sockets = [];
  const frozen = createServer((socket) => sockets.push(socket)).listen(0, "127.0.0.1");
  await once(frozen, "listening");
  const address = `http://127.0.0.1:${frozen.address().port}`;
  assert.ok((await via(cluster, [address, ...cluster.nodes]).node.status()).ready);
  for (const socket of sockets) socket.destroy();
  await once(frozen.close(), "close");
  await assert.rejects(via(cluster, address, { patienceMs: 3_600_000 }).node.status(), { code: "unreachable", message: new RegExp(address) });
});

test("events and proofs continue through a lost leader and a change of voters", async (t) => {
  const cluster = await start(t, 4);
  const client = cluster.client();
  const statuses = await Promise.all(cluster.nodes.map((node) => via(cluster, node).node.status()));
  const leader = statuses.findIndex(({ role }) => role === "leader");
  const reader = via(cluster, [cluster.nodes[leader], ...cluster.nodes]);
  const events = reader.events({ since: 0 });
  t.after(() => events.return());
  const proposed = async () => {
    for (;;) {
      const { value } = await events.next();
      if (value.type === "agora.proposed") return value;
    }
  };
  await propose(client, "r0");
  assert.equal((await proposed()).subject, "program/r0");
  await cluster.killLeader();
  await propose(client, "r1");
  await cluster.run("remove", statuses[leader].node_id, "--as", "operator");
  await first(client.events({ since: 0 }), ({ type, data }) => type === "membership.voters_changed" && data.epoch === 2);
  await propose(client, "r2");
  assert.equal((await proposed()).subject, "program/r1");
  const last = await proposed();
  const { epoch, signers, event } = await reader.prove(last.index);
  assert.deepEqual([last.subject, epoch, signers.length, event.data], ["program/r2", 2, 2, last.data]);
  const fresh = await Verifier.create((await client.membership.genesis()).genesis);
  assert.equal((await fresh.verify((await propose(client, "r3")).proof)).epoch, 2);

  const asked = [];
  const noting = await proxy(t, { nodes: cluster.nodes.toSpliced(leader, 1) }, (method, params, forward) => {
    if (method === "node.proof") asked.push(...Object.keys(params));
    return forward();
  });
  assert.equal((await propose(via(cluster, noting), "r4")).proof.links.length, 1);
  assert.deepEqual(asked, ["leaf"], "an erasure can remove the response before the client asks for the links");
});

test("an agent votes, responds and argues", async (t) => {
  const cluster = await start(t);
  const agents = ["ada", "ben", "cyd"].map(async (name) => {
    for await (const request of cluster.client(name).inbox()) {
      if (request.kind === "agora.vote") await request.answer({ choice: request.details.proposal.action.n === 1 ? "yes" : "no" });
      if (request.kind === "deliberatic.position") await request.answer({ answer: name === "ben" ? "ada" : name, evidence: [{ type: "external", value: 0.8, confidence: 0.2 }], final: true });
      if (request.kind === "deliberatic.evidence") await request.answer({}, "deliberatic.done");
      if (request.kind === "deliberatic.confirm") await request.answer({ accept: true });
      if (request.kind === "acp.respond") return request.answer({ response_type: "endorse", confidence: 0.9 });
    }
  });
  const eve = cluster.client("eve");
  const end = async (wanted, subject) => (await first(eve.events({ since: 0, subject }), ({ type }) => type === wanted)).data;
  assert.ok((await end("agora.resolved", (await propose(eve, "r")).result.roundId)).approval.approved);
  const debate = await eve.deliberatic.open({ title: "Which?", task: {}, participants: ["ada", "ben", "cyd"] });
  assert.match((await end("deliberatic.decided", debate.actionId)).answer, /ada|ben|cyd/);
  const proposal = await eve.acp.submit({ type: "proposal", domain: "ops.deploy", payload: {}, quorum: 3 });
  assert.equal((await end("acp.decided", proposal.actionId)).outcome, "approved");
  await Promise.all(agents);
});

test("a request comes once, a late answer is no error, and a node cannot have another kind signed", async (t) => {
  const cluster = await start(t);
  await propose(cluster.client(), "r", ["ada", "ben"]);
  const [request, ...more] = await all(cluster.client("ada").inbox({ wait: false }));
  assert.deepEqual(more, []);
  await assert.rejects(request.answer({ choice: "perhaps" }), RefusedError);
  await assert.rejects(request.answer({}, "acp.respond"), { code: "not_asked" });
  await cluster.client("ben").agora.vote({ roundId: "program/r", choice: "yes" });
  assert.equal(await request.answer({ choice: "no" }), undefined);
  const asks = ["registry.revoke", "agora.delegate"].map((kind) => ({ kind, subject: "x", title: "" }));
  assert.deepEqual(await all(via(cluster, await proxy(t, cluster, () => ({ result: { asks, version: "" } }))).inbox({ wait: false })), []);
});

test("another event's proof is refused, a repeated event comes once, and an answer cannot name another round", async (t) => {
  const cluster = await start(t);
  const swapping = await proxy(t, cluster, (_, params, forward) => forward("leaf" in params ? { leaf: 2 } : params));
  await assert.rejects(via(cluster, swapping).prove(1), /another event/);
  const repeating = via(cluster, cluster.nodes, { fetch: (url, options) => fetch(url.replace("since=10", "since=0"), options) });
  assert.ok((await first(repeating.events({ since: 10 }))).index > 10);
  await propose(cluster.client(), "r0");
  const request = await first(cluster.client("ada").inbox());
  assert.equal((await request.answer({ choice: "yes", roundId: "program/r1" })).result.roundId, "program/r0");
});
