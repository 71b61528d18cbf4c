// What a guarded function's approval is bound to, and when the function runs.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { after, before, mock, test } from "node:test";
import { promisify } from "node:util";
import { AlreadyStartedError, Client, currentApproval } from "deliberd";
import { Cluster } from "deliberd/testing";
import { both, first, identity, until, vote, yes } from "./support.js";

mock.method(console, "warn", () => undefined);

const now = { ...both, waitMs: 0 };
let cluster;
let client;

before(async () => {
  cluster = await Cluster.start();
  client = cluster.client();
});
after(() => cluster.close());

/** The subject of the request that a call has opened. */
async function pending(call) {
  const error = await call.catch((thrown) => thrown);
  assert.equal(error?.code, "undecided", error?.message);
  return error.details.subject;
}

const waiting = (tool) => first(cluster.client("kim").inbox(), ({ call }) => call.tool === tool);
const argumentsOf = async (roundId) => (await client.agora.get({ roundId })).proposal.action.arguments;
const resultOf = async (subject) => (await client.gate.get({ gate: "program", subject })).result;

class Order {
  constructor(id) {
    this.id = id;
  }

  refund({ cents }) {
    return `${this.id} ${cents}`;
  }
}

test("the approval of one order's refund does not run another's", async () => {
  const refund = client.guard("method", Order.prototype.refund, now);
  const subject = await pending(refund.call(new Order("A"), { cents: 50 }));
  assert.deepEqual(await argumentsOf(subject), { cents: 50, $self: { id: "A" }, $types: { "/$self": "Order" } });
  await vote(cluster, subject, yes);
  await pending(refund.call(new Order("B"), { cents: 50 }));
  assert.equal(await refund.call(new Order("A"), { cents: 50 }), "A 50");
});

test("closures and bound functions under one name have their own requests, unless a receiver names them", async () => {
  const closure = (order) => (args) => order.refund(args);
  const bound = (order) => order.refund.bind(order);
  for (const [tool, make] of Object.entries({ closure, bound })) {
    const a = client.guard(tool, make(new Order("A")), now);
    await vote(cluster, await pending(a({ cents: 1 })), yes);
    await pending(cluster.client().guard(tool, make(new Order("B")), now)({ cents: 1 }));
    assert.equal(await a({ cents: 1 }), "A 1");

    const named = (order) => client.guard(tool, make(order), now, { receiver: order })({ cents: 2 });
    await vote(cluster, await pending(named(new Order("A"))), yes);
    await pending(named(new Order("B")));
    await pending(client.guard(tool, () => "other code", now, { receiver: new Order("A") })({ cents: 2 }));
    assert.equal(await named(new Order("A")), "A 2");
  }
});

test("a service that holds its client and its guarded method is described without an instance", async () => {
  class Service {
    client = client;
    pay = client.guard("field", ({ cents }) => [this.client.id, cents], now);
  }
  const shown = await argumentsOf(await pending(new Service().pay({ cents: 1 })));
  assert.equal(shown.$self.client, "program");
  assert.doesNotMatch(JSON.stringify(shown), /\$instance/);
});

test("a function that does not use this is the same call on any object", async () => {
  const pay = client.guard("free", ({ cents }) => cents, now);
  await vote(cluster, await pending({ pay, id: 1 }.pay({ cents: 1 })), yes);
  assert.equal(await pay({ cents: 1 }), 1);
});

test("a call whose receiver changes while it waits is asked for again, and not without end", async () => {
  const order = new Order("A");
  const running = client.guard("moved", order.refund, both, { receiver: order })({ cents: 1 });
  const { subject } = await waiting("moved");
  order.id = "B";
  await vote(cluster, subject, yes);
  const again = await waiting("moved");
  assert.deepEqual([again.call.arguments.$self, await resultOf(subject)], [{ id: "B" }, "not_run"]);
  await vote(cluster, again.subject, yes);
  assert.equal(await running, "B 1");

  let reads = 0;
  const restless = client.guard("restless", assert.fail, { approvers: ["ada"] }, { context: () => reads++ });
  await assert.rejects(
    cluster.voting({ ada: "yes" }, () => restless({})),
    { code: "call_changed" },
  );
});

test("counters and logs that a method only adds to may change, and still tell receivers apart", async () => {
  class Service {
    done = 0;
    log = [];

    refund({ cents }) {
      this.done += 1;
      this.log.push(cents);
    }

    limited() {
      this.done++;
      return this.isOver();
    }

    isOver() {
      return this.done > 3;
    }
  }
  const [service, refund] = [new Service(), client.guard("tally", Service.prototype.refund, now)];
  for (const cents of [1, 2]) await vote(cluster, await pending(refund.call(service, { cents })), yes);
  await pending(refund.call(Object.assign(new Service(), { done: 7 }), { cents: 1 }));
  for (const cents of [1, 2]) await refund.call(service, { cents });

  const running = refund.call(service, { cents: 3 }, { waitMs: 60_000 });
  const { subject } = await first(cluster.client("kim").inbox(), ({ call }) => call.arguments.cents === 3);
  service.done++;
  await vote(cluster, subject, yes);
  await running;
  assert.deepEqual(service.log, [1, 2, 3]);

  const limited = client.guard("limited", Service.prototype.limited, now);
  await vote(cluster, await pending(limited.call(service, {})), yes);
  service.done++;
  await pending(limited.call(service, {}));
});

class Outbox {
  out = [];
  sent = 0;

  send({ text }) {
    this.out.push(text);
  }

  count() {
    this.sent++;
  }

  ask() {
    this.sent++;
    return this.helper.owner;
  }
}

test("a log may grow, but another does not get its approval", async () => {
  for (const id of [undefined, "swapped"]) {
    const box = new Outbox();
    box.guarded = client.guard("swap", box.send, now, { receiver: box });
    const [approved, send] = [box.out, () => box.guarded({ text: "hi" }, { id })];
    await vote(cluster, await pending(send()), yes);
    for (const live of [["real"], []]) {
      box.out = live;
      await assert.rejects(send(), { code: id ? "other_call" : "undecided" });
    }
    box.out = approved;
    approved.push("meanwhile");
    await send();
    assert.deepEqual(approved, ["meanwhile", "hi"]);
  }
});

test("a counter that another reference reaches is bound", async () => {
  const [box, ask] = [new Outbox(), client.guard("shared", Outbox.prototype.ask, now)];
  box.helper = { owner: box };
  await vote(cluster, await pending(ask.call(box, {})), yes);
  box.sent = 500;
  await pending(ask.call(box, {}));
});

test("a call with an id outlasts its counters, and a changed repeat says that it has run", async () => {
  const count = client.guard("counted", Outbox.prototype.count, now, { id: () => "counted" });
  await vote(cluster, await pending(count.call(Object.assign(new Outbox(), { sent: 7 }), {})), yes);
  const restarted = new Outbox();
  await assert.rejects(count.call(restarted, { other: 1 }), { code: "other_call", fix: /its own id/ });
  await count.call(restarted, {});
  await assert.rejects(count.call(restarted, {}), AlreadyStartedError);
  await assert.rejects(count.call(restarted, { other: 1 }), { message: /that call has run/, fix: /twice/ });
  assert.equal(restarted.sent, 1);
});

test("a function that is new at each call is refused, and not asked for without end", async () => {
  const handler = () => client.guard("handled", ({ cents }) => cents, now);
  await vote(cluster, await pending(handler()({ cents: 1 })), yes);
  const refusal = { name: "InputError", code: "unnamed_instance", fix: /receiver/ };
  const kept = [handler(), handler(), handler()];
  for (const call of [handler(), kept[0]]) await assert.rejects(call({ cents: 1 }), refusal);
  for (const call of kept) await vote(cluster, await pending(call({ cents: 1 })), yes);
  for (const call of kept) assert.equal(await call({ cents: 1 }), 1);
});

test("the rule, the id and the context are functions of the call", async () => {
  const paid = [];
  const rule = ({ arguments: { cents } }) => (cents <= 100 ? null : cents <= 1000 ? { approvers: ["kim"] } : both);
  const options = { id: (call) => `invoice-${call.arguments.cents}`, context: () => ({ customer: "acme" }), waitMs: 0 };
  const pay = client.guard("tiers", ({ cents }) => paid.push([cents, currentApproval()?.id]), rule, options);
  await pay({ cents: 100 });
  const [middle, large] = [await pending(pay({ cents: 101 })), await pending(pay({ cents: 1001 }))];
  assert.deepEqual(await argumentsOf(middle), { cents: 101, $context: { customer: "acme" } });
  for (const subject of [middle, large]) await vote(cluster, subject, { kim: "yes" });
  await pay({ cents: 101 });
  await pending(pay({ cents: 1001 }));
  await assert.rejects(
    pay({ cents: 101 }),
    (error) => error instanceof AlreadyStartedError && error.decision.result === "ran",
  );
  await assert.rejects(pay({ cents: 102 }, { id: "invoice-101" }), { code: "other_call" });
  assert.deepEqual(paid, [
    [100, undefined],
    [101, "invoice-101"],
  ]);
});

test("a slip in a rule or an option lets nothing through", async () => {
  const offline = new Client({ identity, fetch: assert.fail });
  for (const rule of [() => undefined, () => false, async () => null, () => ({})]) {
    await assert.rejects(offline.guard("pay", assert.fail, rule)({}), { name: "InputError", code: "bad_rule" });
  }
  await assert.rejects(offline.guard("pay", assert.fail, both, { id: () => undefined })({}), { code: "bad_rule" });
  for (const rule of [null, undefined])
    assert.throws(() => offline.guard("pay", assert.fail, rule), { code: "bad_rule" });
  for (const options of [{ id: "7" }, { reciever: 1 }]) {
    assert.throws(() => offline.guard("pay", assert.fail, both, options), { code: "bad_rule" });
  }
});

test("a generator reports when it ends", async () => {
  function* plain({ fail }) {
    yield currentApproval().subject;
    if (fail) throw new Error("broken");
  }
  async function* asynchronous(args) {
    yield* plain(args);
  }
  for (const generate of [plain, asynchronous]) {
    const guarded = client.guard(generate.name, generate, { approvers: ["ada"] });
    const open = (args) => cluster.voting({ ada: "yes" }, () => guarded(args));
    for (const fail of [false, true]) {
      const generator = await open({ fail });
      const { value: subject } = await generator.next();
      assert.ok(!["ran", "failed"].includes(await resultOf(subject)));
      const end = (async () => generator.next())();
      await (fail ? assert.rejects(end, /broken/) : end);
      await until(async () => (await resultOf(subject)) === (fail ? "failed" : "ran"));
    }
  }
});

test("the manual's example runs", async () => {
  const page = readFileSync(new URL("../../../docs/reference/sdk-calls.md", import.meta.url), "utf8");
  const [, code] = /^```js\n(.*?)^```$/ms.exec(page);
  const options = { cwd: import.meta.dirname, env: { ...process.env, ...cluster.env() } };
  const running = promisify(execFile)(process.execPath, ["--input-type=module", "-e", code], options);
  const { subject, call } = await Promise.race([waiting("refund"), running]);
  assert.deepEqual(call.arguments, { cents: "250", $self: { id: "A" }, $types: { "/cents": "bigint" } });
  await vote(cluster, subject, yes);
  assert.equal((await running).stdout, "refunded 250n for A\n");
});
