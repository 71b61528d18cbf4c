// Two calls that differ in their arguments, or in anything named, never share an approval. Nothing else is published.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { canonical, describeAs } from "deliberd";
import fc from "fast-check";
import { describe } from "../dist/arguments.js";
import { copy } from "../dist/copy.js";
import { findSettings } from "../dist/settings.js";
import { basics, build, observe, pairs } from "./lookalikes.js";
import { both, identity, start, via, vote } from "./support.js";

mock.method(console, "warn", () => undefined);

/** .ci/extended asks for more. */
const numRuns = Number(process.env.SDK_EXAMPLES ?? 500);
const settings = findSettings({ identity });

const callOf = (recipe) => ({ args: build(recipe.args), receiver: recipe.receiver && build(recipe.receiver) });

function spy(args) {
  return observe([args, this]);
}

/** What the function would observe, and what the key of its request is made of. */
async function examine(recipe, secrets) {
  const { args, receiver } = callOf(recipe);
  const kept = copy(args);
  const described = await describe(settings, "spy", kept, { server: "program", exact: true, receiver, secrets });
  return { observed: spy.call(receiver, kept), key: canonical([described.arguments, described.unseen, described.state ?? ""]) };
}

test("calls that differ in anything observable have different descriptions", async () => {
  let differing = 0;
  const property = fc.asyncProperty(pairs, fc.constantFrom([], ["a"]), async ([first, second], secrets) => {
    const [a, b] = [await examine(first, secrets), await examine(second, secrets)];
    if (a.observed === b.observed) return;
    differing++;
    assert.notEqual(a.key, b.key);
  });
  await fc.assert(property, { seed: 62, numRuns });
  assert.ok(differing > numRuns * 0.7, `only ${differing} pairs differ`);
});

test("no two basic values look alike, as an argument, as a secret or as the receiver", async () => {
  const argument = (value) => ({ container: 0, entries: [{ key: "a", value }] });
  const uses = [
    (value) => examine({ args: argument(value) }, []),
    (value) => examine({ args: argument(value) }, ["a"]),
    (receiver) => examine({ args: { container: 0, entries: [] }, receiver }, []),
  ];
  for (const use of uses) {
    const observations = new Map();
    for (const recipe of basics) {
      const { key, observed } = await use(recipe);
      assert.equal(observations.get(key) ?? observed, observed, key);
      observations.set(key, observed);
    }
  }
});

test("the same values have the same description each time", async () => {
  const property = fc.asyncProperty(pairs, async ([recipe]) => {
    const { args, receiver } = callOf(recipe);
    const once = () => describe(settings, "spy", copy(args), { server: "program", exact: true, receiver });
    assert.deepEqual(await once(), await once());
  });
  await fc.assert(property, { seed: 62, numRuns: Math.ceil(numRuns / 5) });
});

test("in a cluster, the approval of a call runs that call and not its near miss", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  let count = 0;
  const property = fc.asyncProperty(pairs, async (recipes) => {
    const [first, second] = recipes.map(callOf);
    const [expected, other] = [first, second].map(({ args, receiver }) => spy.call(receiver, copy(args)));
    fc.pre(expected !== other);
    const tool = `spy${count++}`;
    const attempt = ({ args, receiver }) => client.guard(tool, spy, { ...both, waitMs: 0 }, { receiver })(args);
    const pending = await attempt(first).catch((error) => error);
    assert.equal(pending.code, "undecided", pending.message);
    await vote(cluster, pending.details.subject, { kim: "yes", lee: "yes" });
    await assert.rejects(attempt(second), { code: "undecided" });
    assert.equal(await attempt(first), expected);
  });
  await fc.assert(property, { seed: 62, numRuns: Math.ceil(numRuns / 50) });
});

class Row {}

const row = (fields) => Object.assign(new Row(), fields);

test("calls that differ in a name are shown differently, so that not even an id makes them one", async () => {
  const namings = [
    (id) => ({ self: row({ id }) }),
    (pk) => ({ self: row({ pk }) }),
    (name) => ({ self: row({ [describeAs]: () => name }) }),
    (name) => ({ receiver: { name } }),
    (name) => ({ context: { name } }),
  ];
  const name = fc.oneof(fc.constantFrom(0, "0", 0n, 1, "1"), fc.string({ minLength: 1 }), fc.emailAddress());
  const property = fc.asyncProperty(fc.constantFrom(...namings), name, name, async (naming, ...names) => {
    const [a, b] = await Promise.all(names.map((each) => describe(settings, "spy", {}, { server: "s", ...naming(each) })));
    assert.equal(canonical(a.arguments) === canonical(b.arguments), names[0] === names[1]);
  });
  await fc.assert(property, { seed: 82, numRuns: Math.ceil(numRuns / 2) });
});

test("of a receiver, only the class and the id reach a node", async (t) => {
  const [cluster, sent] = [await start(t), []];
  const client = via(cluster, cluster.nodes, { fetch: (url, request) => sent.push(request.body) && fetch(url, request) });
  const guarded = client.guard("spy", spy, { ...both, standing: true, waitMs: 0 });
  const name = fc.constantFrom("user", "patient_id", "file", "severance_amount", "reset_id", "order", "LEAKED.name");
  const scalar = fc.constantFrom("LEAKED.text", 918273.645);
  const value = fc.oneof(scalar, fc.array(scalar), scalar.map((id) => row({ id })), fc.dictionary(name, scalar));
  const id = fc.constantFrom({}, { id: 7 });
  const property = fc.asyncProperty(fc.dictionary(name, value), id, async (fields, named) => {
    const { details } = await guarded.call(row({ ...fields, ...named }), {}).catch((error) => error);
    const { action } = (await client.agora.get({ roundId: details.subject })).proposal;
    assert.deepEqual(action.arguments, { $function: "spy", $self: named, $types: { "/$self": "Row" } });
    assert.doesNotMatch(sent.splice(0).join(), /LEAKED\.|918273\.645/);
  });
  await fc.assert(property, { seed: 82, numRuns: Math.ceil(numRuns / 25) });
});
