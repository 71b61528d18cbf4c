// A client uses a weaker form only while the nodes say that the cluster is too old for the usual one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { version3 } from "./founded.js";
import { ask, first, proxy } from "./support.js";

const upgrade = (cluster) => cluster.run("upgrade", "4", "--as", "a");

async function answer(client) {
  const request = await first(client.inbox({ wait: false }));
  return (await request.answer({ choice: "yes" })).actionId;
}

test("a client follows an upgrade without reading messages", async (t) => {
  const cluster = await version3(t);
  const warn = t.mock.method(console, "warn", () => undefined);
  const sent = new Set();
  const node = await proxy(t, cluster, async (method, _, forward) => {
    sent.add(method);
    const response = await forward();
    if (response.error) response.error.message = "nein";
    return response;
  });
  const [program, kim] = ["program", "kim"].map((name) => cluster.client(name, node));
  await ask(program, "pay", {}, { callId: "1" });
  assert.match(await answer(kim), /BEF0REV4$/);
  assert.match(warn.mock.calls[0].arguments[0], /names no call/);

  await upgrade(cluster);
  sent.clear();
  await ask(program, "pay", {}, { callId: "2" });
  assert.doesNotMatch(await answer(kim), /BEF0REV4$/);
  assert.ok(!sent.has("membership.members"));
  for (const id of [undefined, "3"]) {
    const asked = program.approve("pay", {}, { id, waitMs: 0, approvers: ["kim"], startWithinMs: 60_000 });
    await assert.rejects(asked, /startWithinMs needs state-machine version 5/);
  }
});

test("the second node cannot make a cluster look new", async (t) => {
  const cluster = await version3(t);
  t.mock.method(console, "warn", () => undefined);
  const naming = (version) => proxy(t, cluster, (method, _, forward) =>
    method === "membership.members" ? { result: { fsm_version: version } } : forward());
  const nodes = [await naming(3), await naming(4)];
  await ask(cluster.client("program", nodes), "pay", {}, { callId: "1" });
  assert.match(await answer(cluster.client("kim", nodes)), /BEF0REV4$/);
});

test("one node cannot make a cluster look old", async (t) => {
  const cluster = await version3(t);
  await upgrade(cluster);
  await ask(cluster.client());
  const votes = [];
  const error = { code: -32000, message: "nein", data: { code: "malformed" } };
  const refusing = (version) => proxy(t, cluster, (method, params, forward) => {
    if (method === "agora.vote") votes.push(params);
    if (["agora.vote", "gate.request"].includes(method)) return { error };
    return method === "membership.members" ? { result: { fsm_version: version } } : forward();
  });
  const options = { approvers: ["kim"], callId: "1", waitMs: 0 };
  for (const versions of [[4, 3], [3, 4, 4]]) {
    const nodes = await Promise.all(versions.map(refusing));
    await assert.rejects(cluster.client("program", nodes).approve("pay", {}, options), { message: "nein" });
    await assert.rejects(answer(cluster.client("kim", nodes)), { message: "nein" });
  }
  const honest = await proxy(t, cluster, (_method, _params, forward) => forward());
  assert.doesNotMatch(await answer(cluster.client("kim", [await refusing(3), honest])), /BEF0REV4$/);
  assert.ok(votes.length > 0 && votes.every(({ body }) => body.call_sha256));
});
