// How values are shown to the approvers, and what stays out of the log.
import assert from "node:assert/strict";
import { createHash, createHmac, createPrivateKey, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { mock, test } from "node:test";
import { runInNewContext } from "node:vm";
import { describeAs, Secret } from "deliberd";
import { describe, ownArguments } from "../dist/arguments.js";
import { copy } from "../dist/copy.js";
import { scopeOf } from "../dist/scope.js";
import { findSettings } from "../dist/settings.js";
import { identity } from "./support.js";

const warn = mock.method(console, "warn", () => undefined);
const settings = findSettings({ identity });
const hidden = /^hidden:hmac-sha256:[\da-f]{64}$/;

const described = (args, options) => describe(settings, "pay", copy(args), { server: "shop", exact: true, ...options });
const shown = async (args, options) => (await described(args, options)).arguments;
const sha256 = (bytes) => createHash("sha256").update(bytes).digest();

class Order {
  constructor(id, more) {
    this.id = id;
    Object.assign(this, more);
  }
}

class Connection {
  #socket = {};
  host = "db1";

  isOpen() {
    return Boolean(this.#socket);
  }
}

test("each ordinary value has a readable form, and its type", async () => {
  const bytes = { size: 2, sha256: sha256("ab").toString("hex") };
  const table = [
    [2n ** 64n, "18446744073709551616", "bigint"],
    [1e16, "10000000000000000", "number"],
    [NaN, "NaN", "number"],
    [-0, 0, "-0"],
    [undefined, null, "undefined"],
    ["\ud800", '"\\ud800"', "escaped string"],
    [Symbol.for("all"), "all", "Symbol.for"],
    [new Date(0), "1970-01-01T00:00:00.000Z", "Date"],
    [new Date(NaN), "Invalid Date", "Date"],
    [runInNewContext("new Date(0)"), "1970-01-01T00:00:00.000Z", "Date"],
    [/a+/gi, "/a+/gi", "RegExp"],
    [new URL("https://example.com/a?b=1"), "https://example.com/a?b=1", "URL"],
    [new URLSearchParams("a=1"), [["a", "1"]], "URLSearchParams"],
    [new Map([["a", 1]]), { a: 1 }, "Map"],
    [new Map([[1, "a"]]), [[1, "a"]], "Map"],
    [new Set([2, 1]), [2, 1], "Set"],
    [Buffer.from("ab"), bytes, "Buffer"],
    [Float32Array.of(0.5), [0.5], "Float32Array"],
    [new globalThis.Blob(["ab"], { type: "text/plain" }), { type: "text/plain", content: bytes }, "Blob"],
    [new RangeError("late"), { message: "late" }, "RangeError"],
    [Object.assign(Object.create(null), { a: 1 }), { a: 1 }, "null prototype"],
    [new Order("A"), { id: "A" }, "Order"],
  ];
  for (const [value, json, type] of table) {
    assert.deepEqual(await shown({ deep: [{ value }] }), {
      deep: [{ value: json }],
      $types: { "/deep/0/value": type },
    });
  }
  assert.deepEqual((await shown({ ids: [1n, 2n, 3n] })).$types, { "/ids/*": "bigint" });
});

test("plain JSON is shown as it is, and the SDK's names are escaped", async () => {
  const plain = { cents: 7, lines: [{ note: null }], to: "acme" };
  assert.deepEqual(await described(plain), { tool: "pay", arguments: plain, unseen: "" });
  const loose = Object.assign(Object.create(null), { to: "acme", note: undefined, cents: -0 });
  assert.deepEqual(await described(loose, { exact: false }), {
    tool: "pay",
    arguments: { to: "acme", cents: 0 },
    unseen: "",
  });
  const fields = await shown({ $self: 1, $$types: 2, $other: 3 }, { receiver: "A", thread: "t" });
  assert.deepEqual(fields, { $$self: 1, $$$types: 2, $other: 3, $self: "A", $thread: "t" });
  assert.deepEqual(ownArguments(fields), { $self: 1, $$types: 2, $other: 3 });
});

test("a copy keeps classes, cycles and shared parts, and is private", () => {
  const [shared, db] = [new Set([new Date(0)]), new Connection()];
  const original = {
    order: new Order("A", { shared }),
    shared,
    bytes: Buffer.from("ab"),
    held: new Order("B", { db }),
  };
  original.order.self = original.order;
  const copied = copy(original);
  assert.deepEqual(copied, original);
  assert.ok(copied.order.self === copied.order && copied.order.shared === copied.shared);
  for (const name of ["order", "shared", "bytes"]) assert.notEqual(copied[name], original[name]);
  assert.equal(copied.held, original.held);
  assert.equal(copied.bytes.buffer.byteLength, 2);
});

test("toJSON gives the form, and what it leaves out is bound but not shown", async () => {
  class Card extends Order {
    toJSON() {
      return { last: this.id.slice(-4) };
    }
  }
  const [first, again, second] = await Promise.all(
    ["11114242", "11114242", "22224242"].map((id) => shown({ card: new Card(id) })),
  );
  assert.deepEqual(first.card, { last: "4242" });
  assert.deepEqual(first, again);
  assert.notDeepEqual(first, second);
  assert.doesNotMatch(JSON.stringify(first), /11114242/);
});

test("an object that cannot be read is bound by its instance, with one warning, unless it is named", async () => {
  warn.mock.resetCalls();
  class Pool extends Connection {}
  const pool = new Pool();
  const [first, again, other] = await Promise.all(
    [pool, pool, new Pool()].map((db) => describe(settings, "pool", { db }, { server: "shop" })),
  );
  assert.deepEqual(first.arguments.db, { host: "db1", $instance: "Pool" });
  assert.deepEqual(first, again);
  assert.notDeepEqual(first, other);
  assert.equal(warn.mock.callCount(), 1);
  assert.match(warn.mock.calls[0].arguments[0], /Pool.*describeAs/);

  const converter = (value) => (value instanceof Pool ? value.host : undefined);
  const named = { db: "db1", $types: { "/db": "Pool described" } };
  assert.deepEqual(await shown({ db: new Pool() }, { converter }), named);
  Pool.prototype[describeAs] = () => "db1";
  assert.deepEqual(await shown({ db: new Pool() }), named);
});

test("a secret has the gate's keyed hash, under a key that only the identity can make", async () => {
  const key = createPrivateKey({
    format: "der",
    type: "pkcs8",
    key: Buffer.from(`302e020100300506032b657004220420${"00".repeat(32)}`, "hex"),
  });
  const mac = createHmac("sha256", sha256(sign(null, Buffer.from("deliberd secret arguments 1"), key)));
  const pin = `hidden:hmac-sha256:${mac.update('["deliberd hidden argument 1","shop","pay",["pin"]]"1234"').digest("hex")}`;
  assert.deepEqual(await shown({ pin: "1234" }, { secrets: ["PIN"] }), { pin });
  assert.deepEqual(await shown({ pin: new Secret("1234") }), { pin, $types: { "/pin": "Secret" } });
  await assert.rejects(shown({ pin }), { name: "InputError", code: "malformed" });
});

test("patterns find secrets where the gate does, and nothing of them is published", async () => {
  const args = {
    api_key: { inner: 1n, first: "LEAK" },
    resetKey: true,
    env: ["A_KEY=LEAK", "HOME=/root"],
    headers: [["X-Key", "LEAK"]],
    fields: [{ name: "key", value: "LEAK" }],
    map: new Map([
      ["key", "LEAK"],
      [1, 2],
    ]),
    query: new URLSearchParams("key=LEAK"),
    login: new URL("postgres://ada:LEAK@db/shop"),
    auth: new Headers({ authorization: "LEAK" }),
    order: Object.defineProperty(new Order("A", { password: "LEAK" }), "card", { value: "LEAK" }),
  };
  const fields = await shown(args, { secrets: ["*key"] });
  assert.doesNotMatch(JSON.stringify(fields), /LEAK|inner|bigint/);
  assert.deepEqual([fields.resetKey, fields.env[1], fields.order.id], [true, "HOME=/root", "A"]);
});

test("what the program names itself is shown, apart from credentials", async () => {
  const held = new Order("A", { note: "late", token: "t" });
  const fields = await shown({}, { receiver: held, context: held });
  const converted = await shown({}, { self: { [describeAs]: () => held } });
  for (const { note, token } of [fields.$self, fields.$context, converted.$self]) {
    assert.equal(note, "late");
    assert.match(token, hidden);
  }
});

test("a guess hides only the credential in an argument", async () => {
  const { texts } = JSON.parse(readFileSync(new URL("../../testdata/calls.json", import.meta.url), "utf8"));
  const masked = (text) => text.replace(/hidden:hmac-sha256:[\da-f]{64}/g, "HIDDEN");
  for (const [text, expected] of texts) {
    const { order } = await shown({ order: new Order(text, { more: { "key=a": 1, _to: 2 } }) });
    assert.deepEqual([masked(order.id), order.more], [expected, { "key=a": 1, _to: 2 }]);
  }
  const [one, other] = await Promise.all([1, 2].map((key) => shown({ to: new URL(`https://a.example/?key=${key}`) })));
  assert.equal(masked(one.to), "https://a.example/?key=HIDDEN");
  assert.notEqual(one.to, other.to);
});

test("arguments that are too deep or have too many parts are refused, and such a receiver is bound by its instance", async () => {
  const nested = (levels, wrap) => Array.from({ length: levels }).reduce(wrap, 1);
  for (const value of [nested(5000, (inner) => [inner]), new Array(2 ** 31), nested(40, (inner) => [inner, inner])]) {
    await assert.rejects(shown({ value }), { name: "InputError", code: "malformed" });
  }
  assert.match((await shown({}, { receiver: nested(5000, (inner) => ({ inner })) })).$self.$instance, /^Object$/);
});

test("a scope fixes all that may not vary, and limits paths", async () => {
  const call = await described(
    { to: "acme", cents: 7n, due: new Date(0), log: "/srv/a" },
    { receiver: "A", thread: "t" },
  );
  const fixed = ['$self="A"', '$thread="t"', '$types={"/due":"Date"}', 'due="1970-01-01T00:00:00.000Z"', 'to="acme"'];
  const below = ["(below)", "log"];
  assert.deepEqual(await scopeOf(call, ["log", "cents"]), {
    words: ["(same)", ...fixed, "(any)", "cents", "log", ...below],
    paths: ["/srv/a"],
  });
  assert.deepEqual((await scopeOf(call, true)).words, ["(same)", '$self="A"', "(any)", "*", ...below]);
  const many = Array.from({ length: 17 }, (_, n) => `/${n}`);
  for (const path of ["/", "/a/", "/a//b", "/a/./b", "/a/*", "C:\\a", ["/a", "b"], many]) {
    assert.equal(await scopeOf(await described({ path }), true), undefined);
  }
  assert.equal(await scopeOf({ ...call, arguments: { $earlier: [] } }, true), undefined);
});

test("calls and scopes are those of the Python SDK", async () => {
  const vectors = JSON.parse(readFileSync(new URL("../../testdata/calls.json", import.meta.url), "utf8"));
  const { server, tool } = vectors;
  const signer = findSettings({ identity: vectors.identity });
  for (const { name, arguments: args, secrets, thread, shown: expected } of vectors.descriptions) {
    const describing = describe(signer, tool, args, { server, secrets, thread });
    if (expected === null) await assert.rejects(describing, { code: "malformed" }, name);
    else assert.deepEqual((await describing).arguments, expected, name);
  }
  for (const { name, shown: fields, may_vary: mayVary, scope } of vectors.scopes) {
    assert.deepEqual(await scopeOf({ tool, arguments: fields, unseen: "" }, mayVary), scope ?? undefined, name);
  }
});
