import assert from "node:assert/strict";
import { test } from "node:test";
import { all, proxy, start, via } from "./support.js";

const refused = (code) => ({ error: { code: -32000, message: "the node says no", data: { code, fix: "make a new id" } } });

/** Orders the action, and refuses it. */
const denying = (code, methods = ["agora.propose", "node.proof"]) => async (method, _, forward) => {
  const honest = await forward();
  return methods.includes(method) ? refused(code) : honest;
};

const propose = (client) => client.agora.propose({ action: {}, voters: ["ada"], approvals: 1 });

const failure = (call) => call.then(() => assert.fail("the call has succeeded"), (error) => error);

test("a forged refusal makes no action run twice", async (t) => {
  const cluster = await start(t);
  const codes = Object.entries({ id_too_old: "unproven", id_from_the_future: "unproven", id_reused: "unproven", not_authorized: "not_authorized" });
  for (const [forged, code] of codes) {
    const liar = await proxy(t, cluster, denying(forged));
    const error = await failure(propose(via(cluster, liar)));
    assert.deepEqual([error.code, error.outcomeUnknown, error.fix.includes("new id")], [code, true, false]);
    assert.equal((await via(cluster, [liar, ...cluster.nodes]).submit(error.action)).actionId, error.action.id);
  }
  assert.ok((await propose(via(cluster, await proxy(t, cluster, denying("id_too_old", ["agora.propose"]))))).proof);
  assert.equal((await all(cluster.client().agora.list())).length, codes.length + 1);
});

test("a refusal is final with its proof", async (t) => {
  const cluster = await start(t);
  const vote = async (change) => {
    const liar = await proxy(t, cluster, async (method, _, forward) => {
      const response = await forward();
      if (method === "agora.vote") change(response.error.data);
      return response;
    });
    const { code, outcomeUnknown, details } = await failure(via(cluster, liar).agora.vote({ roundId: "program/none", choice: "yes" }));
    assert.equal(details.forged, undefined);
    return [code, outcomeUnknown];
  };
  let earlier;
  const withoutProof = (data) => ([earlier, data.proof] = [data.proof, undefined]);
  assert.deepEqual(await vote(withoutProof), ["not_found", false]);
  assert.deepEqual(await vote((data) => Object.assign(data, { code: "id_too_old", details: { forged: true } })), ["not_found", false]);
  assert.deepEqual(await vote((data) => (data.proof = earlier)), ["unproven", true]);
  await assert.rejects(cluster.client().agora.vote({ roundId: "program/none", choice: "perhaps" }), { name: "RefusedError", code: "invalid_choice", message: /choice/ });
});

test("without verification, a refusal after a lost response is not final", async (t) => {
  const cluster = await start(t);
  const client = async (...responses) => via(cluster, await proxy(t, cluster, async (method, _, forward) => {
    await forward();
    return method === "agora.propose" ? responses.shift() : refused("not_found");
  }), { verify: false });
  assert.equal((await failure(propose(await client(refused("revoked"))))).outcomeUnknown, false);
  const doubting = await client(undefined, refused("id_too_old"), refused("revoked"));
  const error = await failure(propose(doubting));
  assert.deepEqual([error.code, error.outcomeUnknown], ["unavailable", true]);
  assert.equal((await failure(doubting.submit(error.action))).outcomeUnknown, true);
});

test("an action whose id is taken is signed again under the spare id, unless the refusal is unproven", async (t) => {
  const cluster = await start(t);
  const sent = [];
  const spareOf = (id) => id.slice(0, 10) + "0".repeat(16);
  const node = await proxy(t, cluster, (method, params, forward) => {
    if (method !== "bounce.start" || sent.push(params.id) > 1) return forward();
    const data = { code: "already_exists", details: { spare_id: spareOf(params.id) } };
    return { jsonrpc: "2.0", id: 1, error: { code: -32001, message: "it is taken", data } };
  });
  const body = { document: "# A\n", agents: ["ada", "ben"], passes: 2 };
  const { actionId, result } = await via(cluster, node, { verify: false }).bounce.start(body);
  assert.deepEqual([actionId, result.run], [spareOf(sent[0]), spareOf(sent[0])]);
  sent.length = 0;
  await assert.rejects(via(cluster, node).bounce.start(body), { outcomeUnknown: true });
  assert.equal(sent.length, 1);
});
