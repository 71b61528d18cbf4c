// Receivers and contexts hold state that does not decide a call. It must neither ask again nor be published.
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { after, before, mock, test } from "node:test";
import { generateText, isStepCount } from "ai";
import { Secret } from "deliberd";
import { Approvals } from "deliberd/ai";
import { Cluster } from "deliberd/testing";
import { describe } from "../dist/arguments.js";
import { findSettings } from "../dist/settings.js";
import { scripted, toolsOf } from "./model.js";
import { restarted } from "./restarted.js";
import { all, identity, vote } from "./support.js";

mock.method(console, "warn", () => undefined);

const rule = { approvers: ["kim"] };
const now = { ...rule, waitMs: 0 };
let cluster;
let client;
/** A client of another process. */
let other;
let tools = 0;

before(async () => {
  cluster = await Cluster.start();
  client = cluster.client();
  other = (await restarted(cluster)).client;
});
after(() => cluster.close());

const newTool = () => `tool${++tools}x`;
const roundsOf = async (text) => (await all(cluster.client().agora.list({ text }))).length;

async function approve(call) {
  const error = await call.catch((thrown) => thrown);
  assert.equal(error?.code, "undecided", error?.message);
  await vote(cluster, error.details.subject, { kim: "yes" });
}

test("six concurrent calls check and lower a balance", async () => {
  const tool = newTool();
  class Account {
    balance = 100;
    withdraw = client.guard(tool, ({ cents }) => this.balance >= cents && (this.balance -= cents), rule);
  }
  const account = new Account();
  await cluster.voting({ kim: "yes" }, () => Promise.all([1, 2, 3, 4, 5, 6].map((cents) => account.withdraw({ cents }))));
  assert.deepEqual([account.balance, await roundsOf(tool)], [79, 6]);
});

test("a handler builds its guard or its object for each request", async () => {
  const tool = newTool();
  class Service {
    #fee = 1;
    connection = Object.assign(new EventEmitter(), { name: Math.random() });
    field = client.guard(tool, (args) => this.pay(args), now);
    bound = client.guard(tool, this.pay.bind(this), now);

    pay({ cents }) {
      return cents + this.#fee;
    }
  }
  const handlers = [
    (args) => client.guard(tool, ({ cents }) => cents + 1, now)(args),
    (args) => new Service().field(args),
    (args) => new Service().bound(args),
  ];
  for (const handler of handlers) {
    await approve(handler({ cents: 7 }));
    assert.equal(await handler({ cents: 7 }), 8);
  }
});

test("no code of a receiver runs, and its cache is not read", async () => {
  const tool = newTool();
  const touched = mock.fn();
  const watched = (object) => Object.defineProperty(object, "secret", { enumerable: true, get: touched });
  class Secrets {
    toJSON = touched;
  }
  class Service {
    secrets = watched(new Secrets());
    cache = Array(20_000).fill(watched({}));
    toJSON = touched;
    size = client.guard(tool, () => this.cache.length, now);
  }
  const service = watched(new Service());
  await approve(service.size({}));
  assert.deepEqual([await service.size({}), touched.mock.callCount()], [20_000, 0]);
});

/** One run of an agent, which returns its messages. */
async function turn(paid, context, given = [{ role: "user", content: "Pay." }]) {
  const approvals = new Approvals(client, { pay: rule }, { pause: true });
  const messages = approvals.resume(given);
  const options = { model: scripted(7), toolsContext: { pay: context }, stopWhen: isStepCount(3) };
  const { responseMessages } = await generateText({ ...options, ...approvals.apply(toolsOf(paid)), messages });
  return [...messages, ...responseMessages];
}

async function approvePaused(messages) {
  const [roundId] = /program\/\w{26}/.exec(JSON.stringify(messages));
  await vote(cluster, roundId, { kim: "yes" });
  return (await cluster.client().agora.get({ roundId })).proposal.action.arguments;
}

const contexts = {
  "a client with a random name": () => ({ mcp: Object.assign(new EventEmitter(), { name: Math.random() }) }),
  "a request id": () => ({ requestId: `request-${Math.random()}` }),
};
for (const [name, context] of Object.entries(contexts)) {
  test(`an agent resumes although its context has ${name}`, async () => {
    const paid = [];
    const saved = await turn(paid, context());
    assert.deepEqual(await approvePaused(saved), { cents: 7 });
    await turn(paid, context(), saved);
    assert.deepEqual(paid, [7]);
  });
}

test("parallel tools count their calls in the context", async () => {
  const server = newTool();
  const pay = { ...toolsOf([]).pay, execute: (_, { context }) => ++context.calls };
  const [context, guarded] = [{ calls: 0 }, new Approvals(client, { pay: { ...rule, server } }).apply({ pay })];
  const options = { model: scripted(1, 2, 3), ...guarded, toolsContext: { pay: context }, prompt: "Pay." };
  await cluster.voting({ kim: "yes" }, () => generateText(options));
  assert.deepEqual([context.calls, await roundsOf(server)], [3, 3]);
});

class Shop {
  constructor(fields) {
    Object.assign(this, { tenant: "acme", note: "a b", order: { total: 1n, id: 3 }, sent: 0 }, fields);
  }

  send() {
    this.count();
  }

  count() {
    this.sent++;
  }
}

test("a named receiver counts its calls", async () => {
  const tool = newTool();
  const shop = new Shop();
  const send = client.guard(tool, shop.send, now, { receiver: shop });
  const calls = [() => send({ n: 1 }, { id: tool }), () => send({ n: 2 }), () => send({ n: 3 }, { callId: tool })];
  for (const call of calls) await approve(call());
  for (const call of calls) await call();
  for (const call of [calls[0], calls[2]]) await assert.rejects(call(), { code: "already_started" });
  assert.equal(shop.sent, 3);
});

const many = Object.fromEntries(Array.from({ length: 80 }, (_, n) => [`field${n}`, n]));
const method = (client, tool, shop) => client.guard(tool, shop.send, now).bind(shop);

/** Ways to guard `send`, with the fields of its shop. */
const guards = {
  "a function": [(client, tool, shop) => client.guard(tool, () => shop.send(), now)],
  "a named receiver": [(client, tool, receiver) => client.guard(tool, receiver.send, now, { receiver })],
  "a method": [method],
  "a method of a row": [method, { id: 7 }],
  "a method of a row with a hidden id": [method, { id: "ann@a.example" }],
  "a method of a large row": [method, { id: 7, ...many }],
};

for (const [name, [guard, fields]] of Object.entries(guards)) {
  for (const option of ["id", "callId"]) {
    test(`${name} with ${option} runs once, whether another process has finished it or left it open`, async () => {
      const [tool, shop] = [newTool(), new Shop(fields)];
      const [first, second] = [other, client].map((each) => {
        const send = guard(each, tool, shop);
        return (n, to = "ann") => send({ to, cents: 7n }, { [option]: `${tool}-${n}` });
      });
      for (const n of [1, 2]) await approve(first(n));
      await first(1);
      await assert.rejects(second(1), { code: "already_started" });
      await assert.rejects(second(2, "ben"), { code: option === "id" ? "other_call" : "undecided" });
      await second(2);
      for (const again of [first, second]) await assert.rejects(again(2), { code: "already_started" });
      assert.equal(shop.sent, 2);
    });
  }
}

for (const name of ["a named receiver", "a method"]) {
  test(`${name} with callId is recognized after a restart has reset its counter`, async () => {
    const tool = newTool();
    const send = (sent) => guards[name][0](client, tool, new Shop({ sent }))({}, { callId: tool });
    await approve(send(5));
    await send(5);
    await assert.rejects(send(0), { code: "already_started" });
  });
}

test("a row that becomes wide is the same call", async () => {
  for (const option of ["id", "callId"]) {
    const tool = newTool();
    const send = (fields) => method(client, tool, new Shop({ id: 7, ...fields }))({}, { [option]: tool });
    await approve(send());
    await send(many);
    await assert.rejects(send(), { code: "already_started" });
  }
});

for (const option of ["id", "callId"]) {
  test(`a method with ${option} runs once although it adds a property to a receiver that had only its id`, async () => {
    const tool = newTool();
    function refund() {
      this.refunded = true;
    }
    const [order, guarded] = [{ id: "A" }, client.guard(tool, refund, now)];
    const call = () => guarded.call(order, {}, { [option]: tool });
    await approve(call());
    await call();
    await assert.rejects(call(), { code: "already_started" });
  });
}

/** Guards two functions of a named receiver that has no outputs yet. */
function logging(tool, receiver) {
  function refund() {
    this.calls.push("refund");
  }
  function cancel() {
    this.calls.push("cancel");
  }
  const guarded = (run) => () => client.guard(tool, run, now, { receiver })({}, { id: tool });
  return { refund: guarded(refund), cancel: guarded(cancel) };
}

const withoutOutputs = {
  "only an id": () => ({ id: "A" }),
  "keys that are not in order": () => ({ tenant: "acme", id: "A" }),
  toJSON: () =>
    new (class Order {
      id = "A";
      toJSON() {
        return this.id;
      }
    })(),
};
for (const [name, make] of Object.entries(withoutOutputs)) {
  test(`a named receiver with ${name} continues its call after it has gained an output`, async () => {
    const receiver = make();
    const { refund } = logging(newTool(), receiver);
    await approve(refund());
    receiver.calls = [];
    await refund();
    await assert.rejects(refund(), { code: "already_started" });
    assert.deepEqual(receiver.calls, ["refund"]);
  });
}

test("a receiver that has gained an output lends its approval to no other function or receiver", async () => {
  const tool = newTool();
  await approve(logging(tool, { id: "A" }).refund());
  await assert.rejects(logging(tool, { id: "B", calls: [] }).refund(), { code: "other_call" });
  await assert.rejects(logging(tool, { id: "A", calls: [], to: "eve" }).refund(), { code: "other_call" });
  await assert.rejects(logging(tool, { id: "A", calls: [] }).cancel(), { code: "undecided" });
});

test("another process's approval does not go to another receiver", async () => {
  const tool = newTool();
  const send = (each, fields, attempt) => method(each, tool, new Shop(fields))({}, attempt);
  await approve(send(other, { id: 1 }, { id: tool }));
  await assert.rejects(send(client, { id: 2 }, { id: tool }), { code: "other_call" });
  for (const attempt of [{}, { callId: tool }]) {
    await approve(send(other, {}, attempt));
    await assert.rejects(send(client, { note: "other" }, attempt), { code: "undecided" });
  }
});

test("a function without an id continues the open call of approve, and uses up its approval", async () => {
  const tool = newTool();
  await approve(other.approve(tool, { cents: 7 }, now));
  assert.equal(await client.guard(tool, () => "ran", now)({ cents: 7 }), "ran");
  await assert.rejects(other.approve(tool, { cents: 7 }, now), { code: "undecided" });
});

async function shown(args, options) {
  return (await describe(findSettings({ identity }), "pay", args, { server: "s", exact: true, ...options })).arguments;
}

test("a receiver's pk is hidden, and so is an id that may be private", async () => {
  const ids = ["ann@a.example", "sk_live_abcdefgh", "a1B2c3D4e5F6g7H8i9", new Date(0), Buffer.from("a")];
  for (const fields of [{ pk: 7 }, ...ids.map((id) => ({ id }))]) {
    const { $self } = await shown({}, { self: new Shop(fields) });
    assert.match(JSON.stringify($self), /^\{"(id|pk)":"hidden:hmac-sha256:\w+"\}$/);
  }
  class Private {
    get id() {
      return "LEAK";
    }
  }
  class Row extends Private {
    #stored = {};
    save() {}
    toJSON() {
      return this.#stored;
    }
  }
  assert.doesNotMatch(JSON.stringify(await shown({ row: new Row() }, { context: [new Row()] })), /LEAK/);
  const receivers = [
    new Row(),
    new Shop({ id: new Secret("LEAK") }),
    Object.defineProperty(new Shop(), "id", { value: "LEAK" }),
    new Shop({ id: "LEAK", toJSON: () => ({}) }),
    new Private(),
    new Shop({ id: "LEAK", ...many }),
    new Shop({ id: "LEAK", ...Array.from({ length: 16 }, () => new Shop({ a: 1, b: 2 })) }),
    new Shop({ id: "LEAK", "ann@a.example": 1 }),
    "LEAK",
  ];
  for (const self of receivers) assert.doesNotMatch(JSON.stringify(await shown({}, { self })), /LEAK/);
});
