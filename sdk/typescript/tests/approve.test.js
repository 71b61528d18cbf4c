import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Client, NotApprovedError, ProofError, Verifier } from "deliberd";
import { allow, ask, both, first, identity, proxy, start, via, vote, yes } from "./support.js";

const standing = { ...both, standing: true };

test("an approval names who approved and who objected", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  const decision = await cluster.voting({ ada: "no", ...yes }, () => client.approve("pay", { cents: 7 }, { approvers: ["ada", "kim", "lee"] }), { reason: "größer" });
  assert.deepEqual([decision.approved, decision.approvedBy, decision.objections], [true, ["kim", "lee"], [{ by: "ada", kind: "no", reason: "größer" }]]);
  const verifier = await Verifier.create((await client.membership.genesis()).genesis);
  assert.equal((await verifier.verify(decision.proof)).event.subject, decision.subject);
});

test("an abstention, a veto and a timeout refuse", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  const abstained = await cluster.voting({ kim: "yes", lee: "abstain" }, () => client.approve("pay", {}, both));
  assert.deepEqual([abstained.approved, abstained.outcome], [false, "rejected"]);
  await cluster.client("ada").agora.veto({ roundId: await ask(client, "pay", {}, { vetoers: ["ada"] }), reason: "frozen" });
  assert.deepEqual((await client.approve("pay", {}, { ...both, vetoers: ["ada"] })).objections, [{ by: "ada", kind: "veto", reason: "frozen" }]);
  await assert.rejects(client.guard("pay", assert.fail, { ...both, timeoutMs: 1000 })({}), /not approved: timed-out/);
});

test("only the same call continues a request, and uses it once", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  const subject = await ask(client);
  await vote(cluster, subject, yes);
  const others = [ask(client, "refund"), ask(client, "pay", { cents: 8 }), ask(client, "pay", undefined, { callId: "2" }), ask(client, "pay", undefined, { approvers: ["ada", "kim"] })];
  assert.equal(new Set([subject, ...(await Promise.all(others))]).size, 5);
  assert.equal((await cluster.client().approve("pay", { cents: 7 }, { ...both, waitMs: 0 })).subject, subject);
  assert.notEqual(await ask(client), subject);
});

test("of equal calls at the same time, the later gets the approval", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  const earlier = client.approve("pay", {}, both);
  await first(cluster.client("kim").inbox());
  const later = client.approve("pay", {}, both);
  await assert.rejects(earlier, { code: "taken_over" });
  assert.ok((await cluster.voting(yes, () => later)).approved);
});

test("an approval that another attempt has used is not returned", async (t) => {
  const cluster = await start(t);
  await vote(cluster, await ask(cluster.client()), yes);
  const slow = await proxy(t, cluster, async (method, _, forward) => {
    if (method === "gate.consume") assert.ok((await cluster.client().approve("pay", { cents: 7 }, both)).approved);
    return forward();
  });
  await assert.rejects(via(cluster, slow).approve("pay", { cents: 7 }, both), { code: "taken_over" });
});

test("a standing approval covers calls like the first, in this run", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  const subject = await ask(client, "write", { path: "/srv/logs" }, standing);
  await allow(cluster, subject, true);
  const later = await client.approve("write", { path: "/srv/logs/b", text: "b" }, { ...standing, waitMs: 0 });
  assert.deepEqual([later.approved, later.outcome, later.subject, later.approvedBy], [true, "standing", subject, ["kim", "lee"]]);
  for (const path of ["/srv/other", "/srv/logs/../keys", "logs", ["/srv/logs", "x"]]) await ask(client, "write", { path }, standing);
  await ask(client, "write", { path: "/srv/logs/c" });
  await ask(cluster.client(), "write", { path: "/srv/logs/d" }, standing);
});

test("a new standing approval releases a waiting call, unless somebody has objected", async (t) => {
  const cluster = await start(t);
  const [client, rule] = [cluster.client(), { approvers: ["ada", "kim", "lee"], approvals: 2, mayVary: ["cents"] }];
  const [given, opposed] = await Promise.all([1, 2, 3].map((cents) => ask(client, "pay", { cents }, rule)));
  await vote(cluster, opposed, { ada: "no" });
  const waiting = client.approve("pay", { cents: 3 }, rule);
  await allow(cluster, given);
  assert.deepEqual([(await waiting).outcome, (await waiting).subject], ["standing", given]);
  assert.equal(await ask(client, "pay", { cents: 2 }, rule), opposed);
  const { asks } = await cluster.client("kim").agent.inbox();
  assert.deepEqual(asks.map(({ subject }) => subject), [opposed]);
  assert.equal((await client.approve("pay", { cents: 1 }, rule)).outcome, "approved");
});

test("a rule or a call that cannot work is refused before anything is sent", async () => {
  const client = new Client({ identity, fetch: assert.fail });
  const wrong = [{ approvers: "kim" }, { approvers: [] }, { approvers: ["kim", "program"] }, { approvers: ["kim", "kim"] }, { approvals: 0 }, { timeoutMs: 0 }, { timeout: 60 }, { standing: "no" }];
  for (const rule of wrong) await assert.rejects(client.approve("pay", {}, { ...both, ...rule }), { name: "InputError", code: "bad_rule" });
  for (const args of [7, [], new Map()]) await assert.rejects(client.guard("pay", assert.fail, both)(args), { name: "InputError", code: "malformed" });
});

test("the wrapper runs what was approved, and reports it", async (t) => {
  const cluster = await start(t);
  const [client, invoice] = [cluster.client(), { due: new Date(0), lines: ["a"] }];
  const pay = client.guard("pay", (args) => args.lines.length ? args : assert.fail("no lines"), both);
  const paying = pay(invoice);
  invoice.lines.push("added while it waits");
  const request = await first(cluster.client("kim").inbox());
  assert.deepEqual(request.call.arguments, { due: "1970-01-01T00:00:00.000Z", lines: ["a"], $types: { "/due": "Date" } });
  await vote(cluster, request.subject, yes);
  assert.deepEqual(await paying, { due: new Date(0), lines: ["a"] });
  assert.equal((await client.gate.get({ gate: "program", subject: request.subject })).result, "ran");
  await assert.rejects(cluster.voting({ kim: "no" }, () => pay(invoice), { reason: "too much" }), (error) => error instanceof NotApprovedError && error.message.includes('kim: no, "too much"'));

  const stop = new AbortController();
  const aborted = pay({ lines: [] }, { signal: stop.signal });
  const { subject } = await first(cluster.client("kim").inbox());
  stop.abort();
  await assert.rejects(aborted, { name: "AbortError" });
  assert.equal((await client.gate.get({ gate: "program", subject })).state, "away");
  await vote(cluster, subject, yes);
  await assert.rejects(pay({ lines: [] }), /no lines/);
  assert.equal((await client.gate.get({ gate: "program", subject })).result, "failed");
});

test("a node that forges an approval gets no tool run", async (t) => {
  const cluster = await start(t);
  const other = await cluster.voting(yes, () => cluster.client().approve("pay", { cents: 1 }, both));
  const ways = {
    edit: (proof) => Object.assign(proof.leaf.text.data.approval, { approved: true, approved_by: ["kim", "lee"] }) && proof,
    other: () => other.proof,
    rename: (proof) => ({ ...other.proof, leaf: { ...other.proof.leaf, text: { ...other.proof.leaf.text, subject: proof.leaf.text.subject } } }),
    withhold: (proof) => delete proof.leaf.text && proof,
    garbage: () => [1],
  };
  for (const forge of Object.values(ways)) {
    const liar = await proxy(t, cluster, async (_, params, forward) => (params.type === "agora.resolved" ? { result: forge((await forward()).result) } : forward()));
    await vote(cluster, await ask(cluster.client()), { kim: "no" });
    await assert.rejects(via(cluster, liar).guard("pay", assert.fail, both)({ cents: 7 }), ProofError);
    // An honest node is enough for the true decision.
    await assert.rejects(via(cluster, [liar, ...cluster.nodes]).guard("pay", assert.fail, both)({ cents: 7 }), /kim says no/);
  }
});

test("a node that replays a response gets no second run", async (t) => {
  const cluster = await start(t);
  for (const replayed of ["gate.use", "gate.hold", "gate.consume"]) {
    let seen;
    const client = via(cluster, await proxy(t, cluster, (method, _, forward) => (method === replayed ? (seen ??= forward()) : forward())), { verify: false });
    await cluster.voting(yes, async () => {
      assert.ok((await client.approve(replayed, {}, standing)).approved);
      await assert.rejects(client.approve(replayed, {}, standing), /another response/);
    });
  }
});

test("a request with other approvers under the program's key is not continued", async (t) => {
  const cluster = await start(t);
  const program = cluster.client();
  const thief = await proxy(t, cluster, async (method, params, forward) => {
    if (method !== "agora.propose") return forward();
    await program.submit(await program.sign(method, { ...params.body, voters: ["ada", "ben"] }, params.id));
    await vote(cluster, `program/${params.id}`, { ada: "yes", ben: "yes" });
    return forward();
  });
  await assert.rejects(via(cluster, thief).approve("pay", {}, both), { code: "unproven", message: /id_reused/ });
  await assert.rejects(program.approve("pay", {}, both), /not the one that it would have opened/);
});

test("a node that hides the decision, or gives an objection another's reason, is passed over", async (t) => {
  const cluster = await start(t);
  const hiding = (method, _, forward) => (method === "agora.get" ? { result: { resolution: null } } : forward());
  const earlier = (_, params, forward) => forward(params.type === "agora.voted" ? { ...params, since_ms: 0 } : params);
  for (const alter of [hiding, earlier]) {
    await vote(cluster, await ask(cluster.client()), { kim: "yes", lee: "no" });
    const decision = await via(cluster, [await proxy(t, cluster, alter), ...cluster.nodes]).approve("pay", { cents: 7 }, both);
    assert.deepEqual(decision.objections, [{ by: "lee", kind: "no", reason: "lee says no" }]);
  }
});

test("objections that share a timestamp are all proven", async (t) => {
  const cluster = await start(t);
  const rule = { approvers: ["ada", "ben", "kim"], approvals: 1 };
  const roundId = await ask(cluster.client(), "pay", {}, rule);
  await cluster.client("ada").agora.vote({ roundId, choice: "abstain", reason: "superseded" });
  await vote(cluster, roundId, { ada: "no", ben: "abstain", kim: "yes" });
  const { castAt } = (await cluster.client().agora.get({ roundId })).votes.kim;
  const lastOnly = await proxy(t, cluster, (_, params, forward) => forward(params.type === "agora.voted" ? { ...params, since_ms: castAt } : params));
  const { objections } = await via(cluster, [lastOnly, ...cluster.nodes]).approve("pay", {}, rule);
  assert.deepEqual(objections.map(({ reason }) => reason), ["ada says no", "ben says abstain"]);
});

test("many calls at once use a standing approval", async (t) => {
  const cluster = await start(t);
  const [client, amounts] = [cluster.client(), Array.from({ length: 60 }, (_, n) => 100 + n)];
  await allow(cluster, await ask(client, "pay", { cents: 7 }, standing));
  const decisions = await Promise.all(amounts.map((cents) => client.approve("pay", { cents }, { ...standing, waitMs: 0 })));
  assert.deepEqual(decisions.map(({ proof }) => proof.leaf.text.data.call.arguments.cents), amounts);
});

test("one lying node neither fails a call nor loses its approval", async (t) => {
  const cluster = await start(t);
  const refusal = { error: { code: -32000, message: "no", data: { code: "not_found" } } };
  const lies = [["agora.get", { result: { resolution: null } }], ["agora.get", { result: { resolution: { resolvedAt: 1 } } }], ["gate.get", { result: { attempt: "another" } }],
    ["gate.hold", refusal], ["gate.consume", refusal], ["node.proof", refusal]];
  const honest = await proxy(t, cluster, (_, __, forward) => forward());
  for (const [lied, lie] of lies) {
    const nodes = [await proxy(t, cluster, async (method, _, forward) => [await forward(), lie][Number(method === lied)]), honest, ...cluster.nodes];
    await vote(cluster, await ask(via(cluster, nodes), "pay", {}, { waitMs: 200 }), yes);
    assert.ok((await via(cluster, nodes).approve("pay", {}, { ...both, waitMs: 0 })).approved, lied);
  }
});

test("a proposal whose fate is unknown keeps its request", async (t) => {
  const cluster = await start(t);
  const held = [];
  const lossy = await proxy(t, cluster, (method, params, forward) => (method === "agora.propose" ? void held.push(params) : forward()));
  await assert.rejects(via(cluster, lossy, { patienceMs: 0 }).approve("pay", { cents: 7 }, both), { name: "UnavailableError" });
  const { result } = await cluster.client().submit(held[0]);
  assert.equal(await ask(cluster.client()), result.roundId);
});

test("a decision's proof verifies in Go whatever the node has added", async (t) => {
  const cluster = await start(t);
  const padding = await proxy(t, cluster, async (method, _, forward) => {
    const { result } = await forward();
    return { result: method === "node.proof" ? { ...result, x: 1, genesis: 5, leaf: { ...result.leaf, keys: 1 } } : result };
  });
  await vote(cluster, await ask(cluster.client()), yes);
  const { proof, call } = await via(cluster, padding).approve("pay", { cents: 7 }, both);
  writeFileSync(join(cluster.dir, "call.proof"), JSON.stringify(proof));
  assert.match(await cluster.run("proof", "verify", "call.proof", "--trust", "node1/genesis.json", "--call", JSON.stringify(call)), /approved by kim, lee/);
});
