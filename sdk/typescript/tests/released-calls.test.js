// Clusters store calls under these keys and ids, so a program finds its calls after an upgrade only if they stay the same.
// The SDK of release 0.6.0 has computed released-calls.json. Never regenerate it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { mock, test } from "node:test";
import { Client, Secret } from "deliberd";
import { Attempt } from "../dist/hold.js";
import { Tracked } from "../dist/request.js";
import { identity } from "./support.js";

const released = JSON.parse(readFileSync(new URL("released-calls.json", import.meta.url), "utf8"));

/** Ends a call where it would first reach a node. */
class Asked extends Error {
  constructor(record) {
    super("the call has been asked for");
    this.record = record;
  }
}

mock.method(console, "warn", () => undefined);
mock.method(Tracked, "open", async (_, { call, key }, id) => {
  throw new Asked({ arguments: call.arguments, id, key });
});
mock.method(Attempt.prototype, "isHeld", async () => false);
mock.method(Attempt.prototype, "decide", async function () {
  throw new Asked({ hold: this.key });
});

const client = new Client({ nodes: "http://127.0.0.1:1", identity, fetch: () => assert.fail("a call has reached a node") });
const rule = { approvers: ["kim", "lee"], approvals: 2, secrets: ["card"] };
const args = { to: "ann", cents: 7n, at: new Date(0), card: "4242", pin: new Secret("1234") };

// A hold's key covers the source of its function, so not even the white space of these two may change.
function pay({ cents }) {
  return cents;
}
function refund() {
  this.sent++;
}

class Order {
  constructor(fields) {
    Object.assign(this, fields);
  }
}

const method = (fields) => (tool, attempt) => client.guard(tool, refund, rule).call(new Order(fields), args, attempt);
const guarded = (run, options) => (tool, attempt) => client.guard(tool, run, rule, options)(args, attempt);

const calls = {
  approve: (tool, attempt) => client.approve(tool, args, { ...rule, ...attempt }),
  "a function with a context": guarded(pay, { context: () => ({ tenant: "acme" }) }),
  "a method of an object with only an id": method({ id: "A" }),
  "a method of an object with a hidden id": method({ id: "ann@a.example", sent: 0 }),
  "a method of an object without a name": method({ tenant: "acme", sent: 0 }),
  "a named receiver": guarded(refund, { receiver: { tenant: "acme", id: "A" } }),
  "a named receiver with an output": guarded(refund, { receiver: { tenant: "acme", id: "A", sent: 0 } }),
};

async function recordOf(call) {
  const error = await call.catch((thrown) => thrown);
  if (!(error instanceof Asked)) throw error;
  return error.record;
}

for (const [name, call] of Object.entries(calls)) {
  test(`a call is recorded as release 0.6.0 has recorded it: ${name}`, async () => {
    const tool = name.replaceAll(" ", "_");
    const { arguments: shown, key } = await recordOf(call(tool, { id: "order-7" }));
    const { id: requestId, key: callIdKey } = await recordOf(call(tool, { callId: "call-7" }));
    const { hold } = await recordOf(call(tool, {}));
    assert.deepEqual({ arguments: shown, key, requestId, callIdKey, hold }, released[name]);
  });
}
