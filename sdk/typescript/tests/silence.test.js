import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:https";
import { test } from "node:test";
import { setImmediate as settle, setTimeout as sleep } from "node:timers/promises";
import { Client } from "deliberd";
import { forward, selfSigned } from "./forwarder.js";
import { ask, both, extended, first, identity, start, via, vote, yes } from "./support.js";

const { AbortSignal, ReadableStream, Response, TextEncoder, performance } = globalThis;
const clientWith = (fetch) => new Client({ nodes: ["http://127.0.0.1:1"], identity, fetch });

/** A node whose responses the test writes bit by bit, on a mocked clock. */
function scripted(t) {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const bodies = [];
  const client = clientWith(async (_, { signal }) => new Response(new ReadableStream({
    start(body) {
      bodies.push({ signal, write: (text) => body.enqueue(new TextEncoder().encode(text)), end: () => body.close() });
      signal.addEventListener("abort", () => body.error(signal.reason));
    },
  })));
  const pass = async (ms) => {
    await settle();
    t.mock.timers.tick(ms);
  };
  const next = async () => {
    while (!bodies.length) await pass(10);
    return bodies.shift();
  };
  return { client, pass, next };
}

for (const [what, begin, text] of [
  ["a response", (client) => client.node.status(), '{"result":{"index":7}}'],
  ["a stream", (client) => first(client.events()), 'data: {"index":7}\n\n'],
]) {
  test(`${what} may be slow, but is requested again after silence`, async (t) => {
    const { client, pass, next } = scripted(t);
    const result = begin(client);
    const slow = await next();
    slow.write("id: 1\n\n");
    for (let bytes = 0; bytes < 5; bytes++) {
      await pass(16_000);
      assert.ok(!slow.signal.aborted);
      slow.write(" ");
    }
    await pass(25_000);
    assert.ok(slow.signal.aborted);
    const again = await next();
    again.write(text);
    again.end();
    assert.equal((await result).index, 7);
  });
}

test("a long wait is spent in short polls", async () => {
  const waits = [];
  const client = clientWith(async (_, { body }) => {
    return Response.json({ result: { asks: [], version: waits.push(JSON.parse(body).params.wait_ms) > 4 ? "new" : "old" } });
  });
  await client.agent.inbox({ wait_ms: 12_000 });
  await client.agent.inbox({ wait_ms: 60_000, version: "old" });
  assert.deepEqual(waits, [5000, 5000, 2000, 5000, 5000]);
});

test("a certificate that is refused is named as the cause", async (t) => {
  const pem = selfSigned();
  const server = createServer({ key: pem, cert: pem });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const client = new Client({ nodes: [`https://127.0.0.1:${server.address().port}`], identity });
  await assert.rejects(client.node.status(), { code: "unreachable", message: /self.signed/, fix: /NODE_EXTRA_CA_CERTS/ });
  for (const [code, fix] of Object.entries({ CERT_HAS_EXPIRED: /renew/, ERR_TLS_CERT_ALTNAME_INVALID: /use a name/ })) {
    const failure = new TypeError("fetch failed", { cause: Object.assign(new Error(code), { code }) });
    await assert.rejects(clientWith(() => Promise.reject(failure)).node.status(), { fix });
  }
});

test("in real time", { concurrency: true, skip: !extended && "it runs with DELIBERD_LONG=1" }, async (t) => {
  const cluster = await start(t);
  const [nat, proxy] = [await forward(cluster.nodes[0]), await forward(cluster.nodes[0], 10_000)];
  t.after(() => [nat, proxy].forEach((each) => each.close()));
  const silent = t.test("waits leave a pool of silent connections", async () => {
    const client = via(cluster, [nat.url]);
    const subject = await ask(client);
    const ended = first(client.events({ since: 0, subject }), ({ type }) => type === "agora.resolved");
    const waits = Promise.all([ended, client.approve("pay", { cents: 7 }, both)]);
    await sleep(3000);
    await Promise.all(Array.from({ length: 12 }, () => client.node.status()));
    nat.forget();
    const late = once(AbortSignal.timeout(30_000), "abort").then(() => undefined);
    await vote(cluster, subject, yes);
    assert.ok(await Promise.race([Promise.all([waits, client.node.status()]), late]));
  });
  const idle = t.test("a long poll outlasts an idle timeout", async () => {
    await cluster.add("idler");
    const began = performance.now();
    await via(cluster, [proxy.url], { identity: cluster.env("idler").DELIBERD_AS }).agent.inbox({ wait_ms: 35_000 });
    assert.ok(performance.now() - began > 34_000);
  });
  await Promise.all([silent, idle]);
});
