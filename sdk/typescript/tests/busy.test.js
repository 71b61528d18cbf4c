import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as settle } from "node:timers/promises";
import { Client } from "deliberd";
import { identity } from "./support.js";

const { Response } = globalThis;

test("one busy node delays a patient client only briefly", async (t) => {
  const timers = t.mock.method(globalThis, "setTimeout", () => undefined);
  const busy = { error: { message: "busy", data: { code: "busy", details: { wait_ms: 50_000 } } } };
  const responses = [busy, { result: { ready: true } }];
  const fetch = async () => Response.json(responses.shift());
  const client = new Client({ nodes: ["http://127.0.0.1:1", "http://127.0.0.1:2"], identity, fetch, patienceMs: 3_600_000 });
  const status = client.node.status();
  const pause = () => timers.mock.calls.find((call) => [5000, 50_000].includes(call.arguments[1]));
  while (!pause()) await settle();
  const [wake, ms] = pause().arguments;
  wake();
  assert.equal(ms, 5000);
  assert.ok((await status).ready);
});
