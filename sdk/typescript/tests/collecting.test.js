// What a worker and its policy get of a call's arguments.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { Secret } from "deliberd";
import { Cluster } from "deliberd/testing";
import { collect } from "../dist/collected.js";
import { recordedRule } from "../dist/rebuilt.js";
import { both, first, vote } from "./support.js";

let cluster;
before(async () => (cluster = await Cluster.start()));
after(() => cluster.close());

const kim = { approvers: ["kim"] };
const missingValue = { code: "missing_value", fix: /handle\.supply/ };

/** Has a call approved, and returns the handle that a worker with this policy gets. */
async function collected(id, args, { policy, ...rule }) {
  const { subject } = await cluster.client().request(id, args, { id, ...kim, ...rule });
  await vote(cluster, subject, { kim: "yes" });
  return first(cluster.client().decided(id, { policy, wait: false }));
}

test("only stand-ins are refused", () => {
  const cases = JSON.parse(readFileSync(new URL("../../testdata/stand-ins.json", import.meta.url)));
  for (const { name, shown, missing } of cases) {
    const args = collect(shown, {});
    for (const argument of missing) assert.throws(() => JSON.stringify(args[argument]), missingValue, name);
    for (const key of Object.keys(args)) if (!missing.includes(key)) assert.deepEqual(args[key], shown[key], name);
  }
});

test("a worker supplies what the log does not have", async () => {
  const real = { password: "correct horse", file: new Uint8Array(1), env: ["PASSWORD=x", "HOME=/"], pin: 7 };
  const handle = await collected("supply", { user: "root", ...real, pin: new Secret(7) }, { secrets: ["password"] });
  const run = () => handle.run(() => ({ ...handle.arguments }), { retryAfterMs: 0 });
  assert.equal(handle.arguments.user, "root");
  await assert.rejects(run(), missingValue);
  const { password } = JSON.parse(JSON.stringify(handle)).arguments;
  for (const wrong of [{ password: "x" }, { password }, { file: undefined }, { user: "eve" }, { more: 1 }]) {
    await assert.rejects(handle.supply(wrong), { code: "other_call" });
  }
  await handle.supply(real);
  assert.deepEqual(await run(), { user: "root", ...real });
  assert.doesNotMatch(JSON.stringify((await handle.askAgain(handle.arguments, kim)).call), /horse|PASSWORD=x/);
});

test("a policy gets the types that were asked with, and the worker gets JSON", async () => {
  const values = [7n, "7", Infinity, undefined, new Date(0), /a\/b/i, new URL("https://a.example/"), [1n, 2n]];
  values.push(new Set([1n]), new Map([["a", 1n]]), new Map([[1, 2]]));
  const seen = [];
  const handle = await collected("types", { values }, { policy: (call) => seen.push(call.arguments.values) && kim });
  assert.deepEqual(seen.at(-1), values);
  assert.equal(await handle.run(() => handle.arguments.values[0]), "7");
});

test("a policy that expects JSON still gets it", async () => {
  const policy = (call) => call.arguments.day.startsWith("1970") && kim;
  assert.ok((await collected("json", { day: new Date(0) }, { policy })).decision.approved);
});

test("a policy that computes with dates is called once, and its rule counts", (t) => {
  const [from, to, week] = ["2027-01-02T00:00:00.000Z", "2028-01-02T00:00:00.000Z", 7 * 86_400_000];
  const call = { tool: "grant", arguments: { from, to, $types: { "/from": "Date", "/to": "Date" } } };
  const policy = t.mock.fn(({ arguments: { from, to } }) => (to <= from || to - from > week ? both : kim));
  assert.deepEqual([recordedRule(policy, call, {}, "program"), policy.mock.callCount()], [both, 1]);
});

test("a correction hides what the call hid, under any rule", async () => {
  const url = "https://ann:LEAK@a.example/";
  const args = { user: "root", password: "a", db: { pin: new Secret(1) }, env: ["PASSWORD=a"], url: new URL(url) };
  const handle = await collected("correct", args, { secrets: ["password"] });
  const corrected = { user: "ann", password: "LEAK", moved: [{ pin: "LEAK" }], env: ["A=b", "PASSWORD=LEAK"], url };
  const { call } = await handle.askAgain(corrected, kim);
  assert.doesNotMatch(JSON.stringify(call), /LEAK/);
  assert.equal(call.arguments.user, "ann");
});

test("a request does not start until its policy has the values", async () => {
  class Order {
    cents = 7;
    at() {
      return this.cents;
    }
  }
  const policy = (call) => call.arguments.value.at(0) && kim;
  for (const value of [new Uint8Array([1]), new Order()]) {
    const handle = await collected(value.constructor.name, { value }, { policy });
    await assert.rejects(handle.run(assert.fail), missingValue);
    await handle.supply({ value });
    assert.deepEqual(await handle.run(() => handle.arguments), { value });
  }
});
