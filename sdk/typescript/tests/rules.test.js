import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, RefusedError } from "deliberd";
import { boundId } from "../dist/once.js";
import { see, sendNamed } from "../dist/seen.js";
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
  const [holds, honest] = [[], client.session.act.bind(client.session)];
  // What the client gets if all nodes attest the first hold again.
  client.session.act = async (kind, body, options) => {
    if (kind === "gate.consume" && holds.length > 1) return undefined;
    const answer = await honest(kind, body, options);
    if (kind !== "gate.hold") return answer;
    holds.push(answer.result);
    return { ...answer, result: { ...holds[0], attempt: body.attempt } };
  };
  await cluster.voting({ kim: "yes" }, async () => assert.ok((await client.approve("pay", { cents: 100 }, { ...rule, callId: "1" })).approved));
  for (const other of [{ callId: "1" }, { callId: "2" }, {}]) await assert.rejects(client.approve("pay", { cents: 100 }, { ...rule, ...other }), /has already run/);
  assert.equal(await boundId("key", "01JD000000"), "01JD000000KVAQTZ6H7NC6BXH9"); // as in Python
});

test("a node gets no answer without the hashes", async (t) => {
  const cluster = await start(t);
  await cluster.client().agora.propose({ id: "1", action: { wipe: "/srv" }, voters: ["ada"], approvals: 1 });
  for (const [action, code] of [[{ read: "/srv" }, "other_call"], [null, "other_call"], [{ read: "/srv" }, "malformed"]]) {
    const node = await proxy(t, cluster, async (method, params, forward) => {
      if (method === "agora.vote" && code === "malformed" && params.body.call_sha256) return { error: { code: -32000, message: 'there is no member "call_sha256"', data: { code } } };
      const response = await forward();
      if (method === "membership.members") response.result.fsm_version = 3;
      if (method === "agora.get") Object.assign(response.result.proposal, { action, approvals: 0 });
      return response;
    });
    const request = await first(via(cluster, node, { identity: cluster.env("ada").DELIBERD_AS }).inbox({ wait: false }));
    await assert.rejects(request.answer({ choice: "yes" }), { code });
  }
});

test("a cluster that began earlier gets the answer without the hashes, after a warning", async () => {
  const steps = [];
  const send = async () => {
    steps.push("named");
    throw new RefusedError("malformed", 'there is no member "call_sha256"');
  };
  const sendDowngraded = async () => steps.push("unnamed");
  await sendNamed({ call_sha256: "0" }, { send, sendDowngraded, firstVersion: async () => 3, warn: () => steps.push("warning") });
  assert.deepEqual(steps, ["named", "warning", "unnamed"]);
});

test("an emergency runs only a guard that accepts it", async (t) => {
  const cluster = await ruled(t);
  const client = cluster.client();
  const declare = async () => cluster.client("ada").agora.vote({ roundId: await ask(client, deploy), choice: "yes", emergency: true, reason: "the site is down" });
  await declare();
  await assert.rejects(client.guard("deploy", assert.fail, deploy)({}), { code: "not_approved", fix: /emergency: true/ });
  await declare();
  assert.equal(await client.guard("deploy", () => "ran", { ...deploy, emergency: true })({}), "ran");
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
