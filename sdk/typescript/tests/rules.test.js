import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "deliberd";
import { boundId } from "../dist/once.js";
import { see } from "../dist/seen.js";
import { first, identity, proxy, start, via, vote } from "./support.js";

const deploy = { domain: "acme.deploy", rule: "acme.deploy" };

/** kim and lee must both approve in acme.deploy, and ada may declare an emergency. */
async function ruled(t) {
  const cluster = await start(t);
  const operator = cluster.client("operator");
  const [ada, kim, lee] = await Promise.all(["ada", "kim", "lee"].map(async (id) => (await operator.registry.get({ id })).origin));
  await operator.membership.claim({ pattern: "acme.*", owners: ["operator"] });
  await operator.registry.grant({ principal: "program", pattern: "acme.*", authority: 0, trust: 0 });
  const rule = { groups: [{ need: 2, members: { kim, lee } }], emergency: { ada } };
  await operator.registry.setDomain({ record: { domain: "acme.deploy", owners: ["operator"], rule } });
  return cluster;
}

async function ask(client, rule) {
  const error = await client.approve("deploy", {}, { ...rule, waitMs: 0 }).catch((thrown) => thrown);
  assert.equal(error.code, "undecided", error.message);
  return error.details.subject;
}

test("a call follows the rule, and needs signatures that name it", async (t) => {
  const cluster = await ruled(t);
  const [client, yes] = [cluster.client(), { kim: "yes", lee: "yes" }];
  const lines = await Promise.all(["kim", "lee"].map((name) => cluster.run("proof", "key", "--as", name)));
  const signed = { ...deploy, approvals: 2, keys: lines.join("") };
  await cluster.voting(yes, async () => {
    assert.deepEqual((await client.approve("deploy", {}, signed)).approvedBy, ["kim", "lee"]);
    await assert.rejects(client.approve("deploy", {}, { ...deploy, operators: 2 }), { code: "too_few_operators" });
  });
  await assert.rejects(client.approve("deploy", {}, { ...deploy, rule: "acme.deploy@2", waitMs: 0 }), { code: "other_rule", message: /has acme\.deploy@1/ });
  assert.equal(await first(cluster.client("kim").inbox({ wait: false })), undefined);
  const subject = await ask(client, signed);
  await vote(cluster, subject, yes);
  await assert.rejects(client.approve("deploy", {}, signed), /does not name the call/);
  assert.notEqual(await ask(client, signed), subject);
});

test("with keys, the nodes cannot repeat an approved call", async (t) => {
  const cluster = await start(t);
  const [client, rule] = [cluster.client(), { approvers: ["kim"], keys: await cluster.run("proof", "key", "--as", "kim") }];
  const pay = (named, cents = 100) => client.approve("pay", { cents }, { ...rule, ...named });
  const [answers, honest] = [new Map(), client.session.act.bind(client.session)];
  // What the client gets if all nodes attest their first response again.
  client.session.act = async (kind, body, options) => {
    if (!answers.has(kind)) answers.set(kind, await honest(kind, body, options));
    const answer = answers.get(kind);
    return kind === "gate.hold" ? { ...answer, result: { ...answer.result, attempt: body.attempt } } : answer;
  };
  await cluster.voting({ kim: "yes" }, async () => assert.ok((await pay({})).approved && (await pay({ id: "1" })).approved));
  for (const cents of [100, 101]) await assert.rejects(pay({}, cents), /has already run/);

  const approved = { ...answers.get("gate.start").result, result: undefined, changed_ms: undefined };
  client.session.anyNode = async (method, params, options, read) => {
    if (method === "gate.request") return read(cluster.nodes[0], Promise.resolve({ ...approved, id: params.id }));
    return cluster.client().session.anyNode(method, params, options, read);
  };
  await assert.rejects(pay({ id: "1" }), /has already run/);
  await assert.rejects(pay({ id: "2" }), /does not belong to its call/);
  assert.equal(await boundId("key", "01JD000000"), "01JD000000KVAQTZ6H7NC6BXH9"); // as in Python
});

test("a request keeps what its rule demands, except the keys, which a later process must bring", async (t) => {
  const cluster = await ruled(t);
  const lines = await Promise.all(["kim", "lee"].map((name) => cluster.run("proof", "key", "--as", name)));
  const rules = { signed: { ...deploy, approvals: 2, keys: lines.join("") }, ruled: deploy, short: { ...deploy, operators: 2 } };
  const handles = await Promise.all(Object.entries(rules).map(([id, rule]) => cluster.client().request("deploy", {}, { ...rule, id })));
  await cluster.voting({ kim: "yes", lee: "yes" }, () => Promise.all(handles.map((handle) => handle.wait())));
  const run = async (id, policy) => (await cluster.client().getRequest(id, { policy })).run(() => "ran");
  await assert.rejects(run("signed"), { code: "bad_rule", fix: /policy/ });
  assert.deepEqual([await run("signed", rules.signed), await run("ruled")], ["ran", "ran"]);
  await assert.rejects(run("short"), { code: "not_approved", message: /different operators/ });

  const urgent = await cluster.client().request("urgent", {}, { ...deploy, id: "urgent" });
  await cluster.client("ada").agora.vote({ roundId: urgent.subject, choice: "yes", emergency: true, reason: "the site is down" });
  await assert.rejects(run("urgent"), { code: "not_approved", fix: /emergency: true/ });
  assert.deepEqual((await urgent.wait()).reasons, [{ by: "ada", kind: "yes", reason: "the site is down" }]);
  assert.equal(await run("urgent", { ...deploy, emergency: true }), "ran");
});

test("a node gets no answer without the hashes", async (t) => {
  const cluster = await start(t);
  await cluster.client().agora.propose({ id: "1", action: { wipe: "/srv" }, voters: ["ada"], approvals: 1 });
  for (const [action, code] of [[{ read: "/srv" }, "other_call"], [null, "other_call"], [{ read: "/srv" }, "malformed"]]) {
    const node = await proxy(t, cluster, async (method, params, forward) => {
      if (method === "agora.vote" && code === "malformed" && params.body.call_sha256) return { error: { code: -32000, message: 'there is no member "call_sha256"', data: { code } } };
      const response = await forward();
      if (method === "agora.get") Object.assign(response.result.proposal, { action, approvals: 0 });
      return response;
    });
    const request = await first(via(cluster, node, { identity: cluster.env("ada").DELIBERD_AS }).inbox({ wait: false }));
    await assert.rejects(request.answer({ choice: "yes" }), { code });
  }
});

test("an emergency runs only a guard that accepts it", async (t) => {
  const cluster = await ruled(t);
  const client = cluster.client();
  const declare = async () => cluster.client("ada").agora.vote({ roundId: await ask(client, deploy), choice: "yes", emergency: true, reason: "the site is down" });
  const run = () => "ran";
  await declare();
  await assert.rejects(client.guard("deploy", run, deploy)({}), { code: "not_approved", fix: /emergency: true/ });
  await declare();
  assert.equal(await client.guard("deploy", run, { ...deploy, emergency: true })({}), "ran");
});

test("a guard that would check less than it says is refused", () => {
  const client = new Client({ nodes: "http://127.0.0.1:1", identity });
  for (const rule of [
    { approvers: ["kim"], domain: "acme.deploy" }, { approvers: ["kim"], rule: "acme.deploy" }, { domain: "" }, { ...deploy, rule: undefined },
    { ...deploy, keys: "approvers.keys", approvals: 1 }, { ...deploy, keys: "kim ed25519:O2onvM62pC1io6jQKm8Nc2UyFXcd4kOmOsBIoYtZ2ik" },
  ]) assert.throws(() => client.guard("deploy", assert.fail, rule), { code: "bad_rule" });
});

test("an answer names only what the program was given", async () => {
  const content = { server: "files", tool: "wipe", arguments: { path: "/srv" } };
  const positions = [{ id: "a", answer: "allow" }, { id: "d", answer: "deny" }];
  const seen = (winner, proposed, listed = positions) => see(
    { kind: "deliberatic.confirm", call: { tool: "read", arguments: {} }, context: { winner, positions: listed } },
    { round: { task: { type: "tool_call", id: "1", ...content } }, state: { approval: {}, outcome: { winner: proposed } }, arguments: positions },
  );
  const stated = ({ context, fields }, accept = true) => fields("deliberatic.confirm", { winner: context.winner, accept }).answer;
  const allowing = await seen("a", "a");
  assert.deepEqual([allowing.call, stated(allowing), stated(allowing, false)], [content, "allow", undefined]);
  for (const other of [seen("d", "d"), seen("a", "d"), seen("d", "d", [{ id: "d", answer: "allow" }])]) assert.equal(stated(await other), undefined);
});
