// Programs of the releases run with their own SDK and with today's, and their calls outlast an upgrade.
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { after, before, mock, test } from "node:test";
import { generateText, isStepCount } from "ai";
import { Cluster } from "deliberd/testing";
import fc from "fast-check";
import { build, pairs } from "./lookalikes.js";
import { scripted, toolsOf } from "./model.js";
import { released, restarted } from "./releases.js";
import { all, identity, via, vote } from "./support.js";

mock.method(console, "warn", () => undefined);

const rule = { approvers: ["kim"] };
const now = { ...rule, waitMs: 0 };
const sdks = {};
let cluster;
let tools = 0;

before(async () => {
  cluster = await Cluster.start();
  for (const version of ["0.4.0", "0.5.0"]) sdks[version] = await released(cluster, version);
  sdks.today = await restarted(cluster);
});
after(() => cluster.close());

const newTool = () => `tool${++tools}x`;
const roundsOf = async (text) => (await all(cluster.client().agora.list({ text }))).length;

async function approve(call) {
  const error = await call.catch((thrown) => thrown);
  assert.equal(error?.code, "undecided", error?.message);
  await vote(cluster, error.details.subject, { kim: "yes" });
}

/** Runs a program with its release's SDK and with today's. */
function program(version, name, run) {
  for (const sdk of [version, "today"]) test(`${name} (${sdk})`, () => run(sdks[sdk], newTool()));
}

program("0.4.0", "six concurrent calls check and lower a balance", async ({ client }, tool) => {
  class Account {
    balance = 100;
    withdraw = client.guard(tool, ({ cents }) => this.balance >= cents && (this.balance -= cents), rule);
  }
  const account = new Account();
  await cluster.voting({ kim: "yes" }, () => Promise.all([1, 2, 3, 4, 5, 6].map((cents) => account.withdraw({ cents }))));
  assert.deepEqual([account.balance, await roundsOf(tool)], [79, 6]);
});

program("0.4.0", "a handler builds its guard or its object for each request", async ({ client }, tool) => {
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

program("0.4.0", "no code of a receiver runs, and its cache is not read", async ({ client }, tool) => {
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
async function turn({ Approvals, client }, paid, context, given = [{ role: "user", content: "Pay." }]) {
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
  program("0.4.0", `an agent resumes although its context has ${name}`, async (sdk) => {
    const paid = [];
    const saved = await turn(sdk, paid, context());
    assert.deepEqual(await approvePaused(saved), { cents: 7 });
    await turn(sdk, paid, context(), saved);
    assert.deepEqual(paid, [7]);
  });
}

program("0.4.0", "parallel tools count their calls in the context", async ({ Approvals, client }, server) => {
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

program("0.5.0", "a named receiver counts its calls", async ({ client }, tool) => {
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
    test(`${name} with ${option} runs once, whether 0.5.0 has finished it or left it open`, async () => {
      const [tool, shop] = [newTool(), new Shop(fields)];
      const [old, today] = ["0.5.0", "today"].map((sdk) => {
        const send = guard(sdks[sdk].client, tool, shop);
        return (n, to = "ann") => send({ to, cents: 7n }, { [option]: `${tool}-${n}` });
      });
      for (const n of [1, 2]) await approve(old(n));
      await old(1);
      await assert.rejects(today(1), { code: "already_started" });
      await assert.rejects(today(2, "ben"), { code: option === "id" ? "other_call" : "undecided" });
      // 0.5.0 has hidden all of a large row, so nothing shows that the approval is for this one.
      if (option === "id" && fields?.field1) await approve(today(2));
      await today(2);
      for (const again of [old, today]) await assert.rejects(again(2), { code: /already_started|other_call/ });
      assert.equal(shop.sent, 2);
    });
  }
}

for (const name of ["a named receiver", "a method"]) {
  program("0.5.0", `${name} with callId is recognized after a restart has reset its counter`, async ({ client }, tool) => {
    const send = (sent) => guards[name][0](client, tool, new Shop({ sent }))({}, { callId: tool });
    await approve(send(5));
    await send(5);
    await assert.rejects(send(0), { code: "already_started" });
  });
}

test("a callId that 0.5.0 has finished is recognized wherever 0.5.0 recognizes it", async () => {
  function checks({ cents }) {
    if (this.balance >= cents) this.balance -= cents;
  }
  function lowers({ cents }) {
    this.balance -= cents;
  }
  function raises({ cents }) {
    this.balance += cents;
  }
  for (const run of [checks, lowers, raises]) {
    const codes = [];
    for (const replayer of ["0.5.0", "today"]) {
      const [tool, shop] = [newTool(), new Shop({ id: 7, balance: 100 })];
      const send = (sdk) => sdks[sdk].client.guard(tool, run, now).call(shop, { cents: 7 }, { callId: tool });
      await approve(send("0.5.0"));
      await send("0.5.0");
      codes.push(await send(replayer).catch((error) => error.code));
    }
    assert.deepEqual(codes, Array(2).fill(run === checks ? "undecided" : "already_started"), run.name);
  }
});

test("a row that becomes wide is the same call, and a repeat searches no rounds", async () => {
  const sent = [];
  const client = via(cluster, cluster.nodes, { fetch: (url, request) => sent.push(request.body) && fetch(url, request) });
  for (const option of ["id", "callId"]) {
    const tool = newTool();
    const send = (fields) => method(client, tool, new Shop({ id: 7, ...fields }))({}, { [option]: tool });
    await approve(send());
    sent.length = 0;
    await send(many);
    await assert.rejects(send(), { code: "already_started" });
    assert.doesNotMatch(sent.join(), /agora\.list/);
  }
});

test("an approval from 0.5.0 does not go to another receiver", async () => {
  const tool = newTool();
  const send = (sdk, fields, attempt) => method(sdks[sdk].client, tool, new Shop(fields))({}, attempt);
  await approve(send("0.5.0", { id: 1 }, { id: tool }));
  await assert.rejects(send("today", { id: 2 }, { id: tool }), { code: "other_call" });
  for (const attempt of [{}, { callId: tool }]) {
    await approve(send("0.5.0", {}, attempt));
    await assert.rejects(send("today", { note: "other" }, attempt), { code: "undecided" });
  }
});

test("a function without an id continues a release's open call, and uses up its approval", async () => {
  for (const version of ["0.4.0", "0.5.0"]) {
    const tool = newTool();
    const [old, today] = [version, "today"].map((sdk) => sdks[sdk].client.guard(tool, () => "ran", now));
    await approve(old({ cents: 7 }));
    assert.equal(await today({ cents: 7 }), "ran");
    await assert.rejects(old({ cents: 7 }), { code: "undecided" });
  }
});

test("an agent's call runs once, whether 0.5.0 has finished it or left it open", async () => {
  for (const context of [undefined, { customer: "ann" }]) {
    const paid = [];
    const [old, today] = ["0.5.0", "today"].map((sdk) => (saved) => turn(sdks[sdk], paid, context, saved));
    const [finished, open] = [await old(), await old()];
    for (const saved of [finished, open]) await approvePaused(saved);
    await old(finished);
    if (context) await approve(today(open));
    await today(open);
    for (const replay of [today(finished), today(open), old(open)]) {
      assert.match(JSON.stringify(await replay), /its result is: ran/);
    }
    assert.deepEqual(paid, [7, 7]);
  }
});

async function shown(sdk, args, options) {
  const [{ describe }, { findSettings }] = await Promise.all(["arguments", "settings"].map(sdks[sdk].module));
  const described = await describe(findSettings({ identity }), "pay", args, { server: "s", exact: true, ...options });
  return described.arguments;
}

test("arguments and names have the forms of 0.5.0, and hide the same", async () => {
  // Hashes cover the random tokens of 0.5.0.
  const masked = (call) => JSON.stringify(call).replace(/ [\da-f]{24}\b|(?<=hmac-sha256:)[\da-f]{64}/g, "");
  const property = fc.asyncProperty(pairs, async ([recipe]) => {
    const form = (sdk) => {
      const [args, receiver] = [recipe.args, recipe.receiver].map((part) => part && build(part));
      return shown(sdk, args, { receiver, context: receiver, chosenReceiver: true, chosenContext: true });
    };
    assert.equal(masked(await form("today")), masked(await form("0.5.0")));
  });
  await fc.assert(property, { seed: 82, numRuns: 200 });
});

test("an id that 0.5.0 hid stays hidden", async () => {
  const { labels } = JSON.parse(readFileSync(new URL("../../testdata/calls.json", import.meta.url), "utf8"));
  const ids = [...labels.shown, ...labels.hidden].map(([, id]) => id).filter((id) => id !== null && !Array.isArray(id));
  for (const id of [...ids, "ann@a.example", "sk_live_abcdefgh", "a1B2c3D4e5F6g7H8i9", new Date(0), Buffer.from("a")]) {
    for (const field of ["id", "pk"]) {
      const shop = new Shop({ [field]: id });
      const { $self } = await shown("0.5.0", {}, { receiver: shop });
      assert.deepEqual((await shown("today", {}, { self: shop })).$self, { [field]: $self[field] });
    }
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
  for (const sdk of ["0.5.0", "today"]) {
    assert.doesNotMatch(JSON.stringify(await shown(sdk, { row: new Row() }, { context: [new Row()] })), /LEAK/);
  }
  const marked = [
    () => new Row(),
    (sdk) => new Shop({ id: new sdk.Secret("LEAK") }),
    () => Object.defineProperty(new Shop(), "id", { value: "LEAK" }),
    () => new Shop({ id: "LEAK", toJSON: () => ({}) }),
    () => new Private(),
    () => new Shop({ id: "LEAK", ...many }),
    () => new Shop({ id: "LEAK", ...Array.from({ length: 16 }, () => new Shop({ a: 1, b: 2 })) }),
    () => new Shop({ id: "LEAK", "ann@a.example": 1 }),
    () => "LEAK",
  ];
  for (const make of marked) {
    const calls = [shown("0.5.0", {}, { receiver: make(sdks["0.5.0"]) }), shown("today", {}, { self: make(sdks.today) })];
    assert.doesNotMatch(JSON.stringify(await Promise.all(calls)), /LEAK/);
  }
});
