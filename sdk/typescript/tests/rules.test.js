import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "deliberd";
import { see } from "../dist/seen.js";
import { identity, start, vote } from "./support.js";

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
    await assert.rejects(client.approve("deploy", {}, { ...deploy, rule: "acme.deploy@2" }), { code: "other_rule" });
  });
  const subject = await ask(client, signed);
  await vote(cluster, subject, yes);
  await assert.rejects(client.approve("deploy", {}, signed), /does not name the call/);
  assert.notEqual(await ask(client, signed), subject);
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
