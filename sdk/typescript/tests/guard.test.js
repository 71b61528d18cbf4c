// What a guarded function's approval is bound to, and when the function runs.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { after, before, mock, test } from "node:test";
import { promisify } from "node:util";
import { AlreadyStartedError, Client, currentApproval, describeAs } from "deliberd";
import { Cluster } from "deliberd/testing";
import { restarted } from "./restarted.js";
import { allow, both, first, identity, until, vote, yes } from "./support.js";

const warn = mock.method(console, "warn", () => undefined);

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
  const shown = { cents: 50, $function: "refund", $self: { id: "A" }, $types: { "/$self": "Order" } };
  assert.deepEqual(await argumentsOf(subject), shown);
  await vote(cluster, subject, yes);
  await pending(refund.call(new Order("B"), { cents: 50 }));
  assert.equal(await refund.call(new Order("A"), { cents: 50 }), "A 50");
});

test("closures and bound functions that exist side by side have their own requests, unless a receiver names them", async () => {
  const closure = (order) => (args) => order.refund(args);
  const bound = (order) => order.refund.bind(order);
  for (const [tool, make] of Object.entries({ closure, bound })) {
    const [a, b] = ["A", "B"].map((id) => cluster.client().guard(tool, make(new Order(id)), now));
    await vote(cluster, await pending(a({ cents: 1 })), yes);
    await vote(cluster, await pending(b({ cents: 1 })), yes);
    assert.equal(await b({ cents: 1 }), "B 1");
    await pending(b({ cents: 1 }));
    assert.equal(await a({ cents: 1 }), "A 1");

    const named = (order) => client.guard(tool, make(order), now, { receiver: order })({ cents: 2 });
    await vote(cluster, await pending(named(new Order("A"))), yes);
    await pending(named(new Order("B")));
    await pending(client.guard(tool, () => "other code", now, { receiver: new Order("A") })({ cents: 2 }));
    assert.equal(await named(new Order("A")), "A 2");
  }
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

const warningsOf = (tool) => warn.mock.calls.map((call) => call.arguments[0]).filter((text) => text.includes(` ${tool} `));

class Service {
  constructor(fields) {
    Object.assign(this, fields);
  }

  deploy() {
    return this.environment;
  }
}

test("an unnamed object continues its own call after a change, and another only if it looks as that did", async () => {
  const deploy = client.guard("unnamed", Service.prototype.deploy, now);
  const made = (more) => new Service({ environment: "staging", tenant: { id: 1 }, db: { [describeAs]: () => 1 }, ...more });
  const service = made();
  const subject = await pending(deploy.call(service, {}));
  assert.deepEqual(await argumentsOf(subject), { $function: "deploy", $self: {}, $types: { "/$self": "Service" } });
  service.calls = 1;
  assert.equal(await pending(deploy.call(service, {})), subject);
  await vote(cluster, subject, yes);
  for (const other of [{ environment: "production" }, { tenant: { id: 2 } }, { db: { [describeAs]: () => 2 } }]) {
    await pending(deploy.call(made(other), {}));
  }
  assert.equal(warningsOf("unnamed").length, 1);
  const next = (await restarted(cluster)).client.guard("unnamed", Service.prototype.deploy, now);
  assert.equal(await next.call(made(), {}), "staging");
});

test("objects that look alike and wait at once do not take over each other's request", async () => {
  const deploy = client.guard("alike", Service.prototype.deploy, { approvers: ["ada"] });
  const calls = () => Promise.all([["a"], ["b"]].map((environment) => deploy.call(new Service({ environment }), {})));
  assert.deepEqual(await cluster.voting({ ada: "yes" }, calls), [["a"], ["b"]]);
});

test("a standing approval covers neither an object with other scalars nor a tool's other function", async () => {
  const rule = { ...now, standing: true };
  const [deploy, erase] = [Service.prototype.deploy, { deploy() { assert.fail(this); } }.deploy].map((run) => {
    return (environment, args) => client.guard("standing", run, rule).call(new Service({ environment }), args);
  });
  await allow(cluster, await pending(deploy("staging", { n: 1 })));
  assert.equal(await deploy("staging", { n: 2 }), "staging");
  await pending(deploy("production", { n: 2 }));
  await pending(erase("staging", { n: 2 }));
});

test("after a restart, an approval does not run other code of the same name", async () => {
  const next = (await restarted(cluster)).client;
  const [archive, erase] = [{ run: () => "archived" }.run, { run: () => "erased" }.run];
  for (const attempt of [{}, { callId: "namesake" }]) {
    await vote(cluster, await pending(client.guard("namesake", archive, now)({}, attempt)), yes);
    await pending(next.guard("namesake", erase, now)({}, attempt));
  }
  assert.equal(await next.guard("namesake", archive, now)({}), "archived");
});

test("a closure warns when it continues another's request, and a context keeps tenants apart", async () => {
  const drop = (by, tool, tenant, options) => by.guard(tool, () => tenant, now, options);
  const own = drop(client, "tenants", "A");
  await pending(own({}));
  await vote(cluster, await pending(own({})), yes);
  assert.deepEqual(warningsOf("tenants"), []);
  const next = (await restarted(cluster)).client;
  await drop(next, "tenants", "B")({});
  assert.match(warningsOf("tenants").join(), /captured.*context or receiver/);

  const named = (by, tenant) => drop(by, "named", tenant, { context: () => tenant })({});
  await vote(cluster, await pending(named(client, "A")), yes);
  await pending(named(next, "B"));
  assert.deepEqual([await named(next, "A"), warningsOf("named")], ["A", []]);
});

test("with an id, only the arguments and names count, and a handle can correct the call", async () => {
  const close = client.guard("close", Order.prototype.refund, now, { id: () => "close", context: () => 1n });
  const row = (id, lastSeen) => Object.assign(new Order(id), { lastSeen });
  await pending(close.call(row("A", 1), { cents: 1 }));
  await assert.rejects(close.call(row("B", 1), { cents: 1 }), { code: "other_call" });
  await assert.rejects(close.call(row("A", 1), { cents: 2 }), { code: "other_call", fix: /askAgain/ });
  const corrected = await (await client.getRequest("close", { policy: both })).askAgain({ cents: 2 });
  await vote(cluster, corrected.subject, yes);
  assert.equal(await close.call(row("A", 2), { cents: 2 }), "A 2");
  await assert.rejects(close.call(row("A", 3), { cents: 2 }), AlreadyStartedError);
  await assert.rejects(close.call(row("A", 3), { cents: 3 }), { message: /that call has run/, fix: /twice/ });
});

test("with an id, a function of another name asks again, and repeats no run", async () => {
  const { archive, erase } = { archive: () => "archived", erase: () => "erased" };
  const call = (run) => client.guard("renamed", run, now)({}, { id: "renamed" });
  await vote(cluster, await pending(call(archive)), yes);
  await vote(cluster, await pending(call(erase)), yes);
  assert.equal(await call(erase), "erased");
  await assert.rejects(call(archive), AlreadyStartedError);
});

test("a guard's used call id asks again after the timeout", async () => {
  const night = (rule) => client.guard("nightly", () => "ran", { ...now, ...rule })({}, { callId: "shard-1" });
  await vote(cluster, await pending(night()), yes);
  await night();
  await assert.rejects(night(), AlreadyStartedError);
  const ran = Date.now();
  await until(() => Date.now() > ran + 1000);
  const { decision, details } = await night({ timeoutMs: 1000 }).catch((error) => error); // pending, or timed out by now
  assert.equal((await argumentsOf((decision ?? details).subject)).$earlier[0].result, "ran");
});

test("a web request and a row are shown by class and id, and the next request continues the call", async (t) => {
  class User {
    dataValues = { id: 7, email: "ann@a.example" };

    get id() {
      return this.dataValues.id;
    }

    toJSON() {
      return this.dataValues;
    }

    save() {
      assert.fail(this);
    }
  }
  const deactivate = client.guard("deactivate", ({ user }) => `done ${user.id}`, now);
  const server = createServer(async (request, response) => {
    request.id = performance.now();
    response.end(await deactivate({ request, user: new User() }).catch((error) => error.code));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const post = async (token) => (await fetch(`http://127.0.0.1:${server.address().port}/a`, { headers: { token } })).text();
  assert.equal(await post("one"), "undecided");
  const { subject, call } = await waiting("deactivate");
  assert.deepEqual(call.arguments, {
    request: { $instance: "IncomingMessage" },
    user: { id: 7, $instance: "User" },
    $types: { "/request": "instance", "/user": "instance" },
  });
  await vote(cluster, subject, yes);
  assert.equal(await post("two"), "done 7");
});

class Tenant {
  pool = Object.assign(new EventEmitter(), { queries: Math.random() });

  constructor(fields) {
    Object.assign(this, fields);
  }
}

test("what the program names keeps its fields bound, although it holds a connection", async () => {
  const namings = [(tenant) => ({ context: () => ({ tenant }) }), (tenant) => ({ receiver: [tenant] })];
  for (const [id, naming] of namings.entries()) {
    const fields = { name: "A", regions: ["LEAK"] };
    const tenant = new Tenant({ ...fields, ...(id && { id }) });
    const drop = client.guard("named holder", () => tenant.name, now, naming(tenant));
    const subject = await pending(drop({}));
    assert.match(JSON.stringify(await argumentsOf(subject)), /^(?!.*LEAK).*"name":"A"/);
    await vote(cluster, subject, yes);
    for (const change of [{ name: "B" }, { regions: [] }]) {
      Object.assign(tenant, fields, change);
      await pending(drop({}));
    }
    Object.assign(tenant, fields).pool.queries++;
    assert.equal(await drop({}), "A");
  }
});

test("the private counters of a named object may change, and another object needs its private data", async () => {
  const make = (_name) => new Tenant({ id: 7, _name, _hits: 0, _cache: new Map(), db: new Tenant({ _hits: 0 }) });
  for (const id of [undefined, "private counter"]) {
    const drop = (tenant) => client.guard("counted", () => "ran", now, { context: () => ({ tenant }) })({}, { id });
    const tenant = make("A");
    await vote(cluster, await pending(drop(tenant)), yes);
    await assert.rejects(drop(make("B")), { code: id ? "other_call" : "undecided" });
    tenant._cache.set(tenant._hits++, tenant.db._hits++);
    assert.equal(await drop(tenant), "ran");
  }
});

test("an argument that holds a connection shows and binds its data, also if it has an id", async () => {
  const send = client.guard("transfer", () => "ran", now);
  const fields = { id: 7, to: "ann", copies: ["kim"], _fee: 1, pool: new EventEmitter() };
  for (const id of [undefined, "transfer"]) {
    const transfer = new Tenant(fields);
    const subject = await pending(send({ transfer }, { id }));
    assert.equal((await argumentsOf(subject)).transfer.to, "ann");
    await vote(cluster, subject, yes);
    for (const change of [{ to: "eve" }, { copies: ["eve"] }, { _fee: 2 }]) {
      Object.assign(transfer, fields, change);
      await assert.rejects(send({ transfer }, { id }), { code: id ? "other_call" : "undecided" });
    }
    assert.equal(await send({ transfer: new Tenant(fields) }, { id }), "ran");
  }
});

test("an id does not make two live arguments the same, unless they are rows", async () => {
  const [send, pool] = [client.guard("live with id", () => "ran", now), new EventEmitter()];
  const emitter = (to) => Object.assign(new EventEmitter(), { id: 7, to });
  const nested = (to) => new Tenant({ pool, inner: new Tenant({ id: 7, to: [to] }) });
  for (const make of [emitter, nested]) {
    await vote(cluster, await pending(send({ x: make("ann") })), yes);
    await pending(send({ x: make("eve") }));
    assert.equal(await send({ x: make("ann") }), "ran");
  }
});

test("live arguments that differ only in a container do not share a request", async () => {
  const drop = client.guard("holder", () => "ran", now);
  const holding = (tables) => Object.assign(new EventEmitter(), { tables });
  const containers = [(a) => [a], (a) => ({ b: [{ a }] }), (a) => new Set([a]), (a) => new Map([[1, Buffer.from(a)]])];
  for (const container of containers) {
    const ask = (item) => pending(drop({ tenant: holding(container(item)) }));
    const subject = await ask("logs");
    assert.deepEqual((await argumentsOf(subject)).tenant, { $instance: "EventEmitter" });
    assert.notEqual(await ask("users"), subject);
    assert.equal(await ask("logs"), subject);
  }
  const large = (last) => pending(drop({ tenant: holding([...Array(60_000), last]) }));
  assert.notEqual(await large("logs"), await large("users"));
});

test("a web request is bound by its method, URL and parsed body", async () => {
  const expressRequest = Object.create(Object.create(IncomingMessage.prototype));
  const express = (fields) => {
    const req = Object.setPrototypeOf(new IncomingMessage(new EventEmitter()), expressRequest);
    const headers = { trace: String(Math.random()) };
    return Object.assign(req, { method: "POST", url: "/a", body: { to: ["ann"] }, headers }, fields);
  };
  const pay = client.guard("web", () => "ran", now);
  const subject = await pending(pay({ req: express() }));
  assert.deepEqual((await argumentsOf(subject)).req, { $instance: "IncomingMessage" });
  await vote(cluster, subject, yes);
  for (const other of [{ method: "PUT" }, { url: "/b" }, { body: { to: ["eve"] } }]) {
    await pending(pay({ req: express(other) }));
  }
  assert.equal(await pay({ req: express() }), "ran");
  const standard = (path) => pending(pay({ req: new globalThis.Request(`https://a.example/${path}`) }));
  assert.notEqual(await standard("a"), await standard("b"));
  assert.equal(await standard("a"), await standard("a"));
});

test("a named receiver's counter is bound if the function can read it", async () => {
  function numbered() {
    return `INV-${this.next++}`;
  }
  function helped() {
    this.next++;
    return this.helper.owner;
  }
  for (const run of [numbered, helped]) {
    const receiver = { next: 1 };
    if (run === helped) receiver.helper = { owner: receiver };
    const call = client.guard(run.name, run, now, { receiver });
    await vote(cluster, await pending(call({})), yes);
    receiver.next = 500;
    await pending(call({}));
  }
});

test("the approval of one stream does not run another", async () => {
  const upload = client.guard("upload", ({ file }) => file.toArray(), now);
  const file = Readable.from(["report"]);
  await vote(cluster, await pending(upload({ file })), yes);
  await pending(upload({ file: Readable.from(["payroll"]) }));
  assert.deepEqual(await upload({ file }), ["report"]);
});

test("objects that differ only in a private id do not share an approval", async () => {
  class Account {
    #id;

    constructor(id) {
      this.#id = id;
    }

    get id() {
      return this.#id;
    }
  }
  const refund = (id) => client.guard("private", Order.prototype.refund, now).call(new Account(id), { cents: 1 });
  await vote(cluster, await pending(refund("A")), yes);
  await pending(refund("B"));
  assert.equal(await refund("A"), "A 1");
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
