import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { canonical, Client, InputError, ProofError, requireApproval, Verifier } from "deliberd";
import fc from "fast-check";
import { parseKeys } from "../dist/approvers.js";
import { knownVoters } from "../dist/known-voters.js";
import { rememberingVerifier } from "../dist/proof.js";

/** What the Go verifier says about valid and damaged inputs. */
function load() {
  const dir = mkdtempSync(join(tmpdir(), "vectors-"));
  const path = process.env.SDK_VECTORS ?? join(dir, "vectors.json");
  try {
    if (!process.env.SDK_VECTORS) execFileSync("go", ["test", "./proof", "-run", "VectorsForTheSDKs", "-sdk-vectors", path], { cwd: join(import.meta.dirname, "../../..") });
    return JSON.parse(readFileSync(path, "utf8"));
  } finally {
    rmSync(dir, { recursive: true });
  }
}

const vectors = load();

async function verdict({ genesis, proof, accept, exact, pins }) {
  try {
    const acceptRecovery = accept ?? [];
    const store = () => ({ read: () => pins, add() {} });
    const verifier = await (pins ? rememberingVerifier(genesis, store, acceptRecovery) : Verifier.create(genesis, { acceptRecovery }));
    const { event, answer, epoch, signers, operators } = await verifier.verify(proof);
    return { index: proof.leaf.index, type: event?.type ?? "", answer: answer?.result ?? null, epoch, signers, operators };
  } catch (error) {
    assert.ok(error instanceof ProofError && error.fix, error);
    return exact ? error.code : "refused";
  }
}

test("proofs are judged as in Go", async () => {
  assert.ok(vectors.proofs.length > 500);
  const differences = [];
  for (const vector of vectors.proofs) {
    const [want, got] = [vector.want ?? (vector.exact ? vector.code : "refused"), await verdict(vector)];
    if (!isDeepStrictEqual(got, want)) differences.push({ name: vector.name, want, got });
  }
  assert.deepEqual(differences, []);
});

test("a client remembers the voters as in Go, also without a disk", async (t) => {
  const named = (name) => vectors.proofs.find((vector) => vector.name === `pins: ${name}`);
  const { genesis, proof, learned } = named("the current voters");
  const writable = mkdtempSync(join(tmpdir(), "share-"));
  t.after(() => rmSync(writable, { recursive: true }));
  for (const home of [writable, import.meta.filename]) {
    process.env.XDG_DATA_HOME = home;
    let verifier = await rememberingVerifier(genesis, knownVoters);
    await verifier.verify(proof);
    if (home === writable) {
      assert.deepEqual(knownVoters(verifier.cluster).read().sort(), learned);
      verifier = await rememberingVerifier(genesis, knownVoters);
    }
    await assert.rejects(verifier.verify(named("the founder alone").proof), { code: "epoch_ended" });
  }
});

test("a client waits for a node that lags, and reports and passes over one with other voters", async (t) => {
  process.env.XDG_DATA_HOME = import.meta.filename;
  const script = ["the current voters", "a stored proof", "invented successors", "a stored proof", "the current voters"];
  const answers = script.map((name) => vectors.proofs.find((vector) => vector.name === `pins: ${name}`));
  const [{ genesis, proof }] = answers;
  const fetch = async (_, { body }) => {
    const result = JSON.parse(body).method === "node.proof" ? answers.shift().proof : { genesis };
    return globalThis.Response.json({ jsonrpc: "2.0", id: 1, result });
  };
  const warn = t.mock.method(console, "warn", () => {});
  const identity = { cluster: proof.cluster, id: "program", key: { d: "A".repeat(43) } };
  const client = new Client({ nodes: "http://a.invalid,http://b.invalid", identity, fetch });
  await client.prove(1);
  assert.equal((await client.prove(1)).epoch, 3);
  assert.equal(warn.mock.callCount(), 1);
});

test("canonical JSON has the bytes of Go", () => {
  const written = (text) => {
    try {
      return canonical(JSON.parse(text));
    } catch (error) {
      return error instanceof InputError ? null : error;
    }
  };
  assert.ok(vectors.canonical.length > 2000);
  assert.deepEqual(vectors.canonical.filter((vector) => written(vector.text) !== vector.canonical), []);
});

test("what is not JSON is refused", () => {
  const cycle = {};
  cycle.self = cycle;
  for (const value of [new Map([[1, 2]]), new Date(), new (class Invoice {})(), 1n, NaN, undefined, () => 1, cycle, Object.create({ inherited: 1 })]) {
    assert.throws(() => canonical([value]), InputError);
  }
  assert.equal(canonical(Object.assign(Object.create(null), { a: 1, b: undefined })), '{"a":1}');
});

test("any value anywhere in a proof is refused or changes nothing", () => {
  const valid = fc.constantFrom(...vectors.proofs.filter(({ exact, code }) => exact && !code));
  return fc.assert(fc.asyncProperty(valid, fc.array(fc.nat(), { maxLength: 5 }), fc.jsonValue(), async (original, steps, value) => {
    const vector = structuredClone(original);
    let [parent, key] = [vector, "proof"];
    for (const step of steps) {
      const keys = typeof parent[key] === "object" ? Object.keys(parent[key] ?? {}) : [];
      if (keys.length) [parent, key] = [parent[key], keys[step % keys.length]];
    }
    parent[key] = value;
    const got = await verdict({ ...vector, exact: false });
    assert.ok(got === "refused" || isDeepStrictEqual(got, vector.want));
  }), { seed: 1, numRuns: 300 });
});

test("a verifier takes the text of files, and not their names", async () => {
  const { genesis, proof, want } = vectors.proofs.find(({ code }) => !code);
  assert.equal((await (await Verifier.create(JSON.stringify(genesis))).verify(Buffer.from(JSON.stringify(proof)))).epoch, want.epoch);
  await assert.rejects(Verifier.create("genesis.json"), { code: "malformed", fix: /not its name/ });
});

const verified = async ({ genesis, proof }) => (await Verifier.create(genesis)).verify(proof);

test("approvals are judged as in Go", async () => {
  assert.ok(vectors.approvals.length > 70);
  for (const vector of vectors.approvals) {
    const got = await requireApproval(await verified(vector), vector.demand).catch((error) => error.code);
    assert.deepEqual(got, vector.code || vector.counted, vector.name);
  }
});

test("keys files are read as in Go", () => {
  assert.ok(vectors.keys.length > 20);
  for (const { text, valid } of vectors.keys) {
    if (valid) assert.ok(parseKeys(text).length > 0);
    else assert.throws(() => parseKeys(text), InputError, text);
  }
});

test("an unset value turns no check off", async () => {
  const approved = await verified(vectors.approvals[0]);
  for (const name of ["call", "callSha256", "approvals", "approvers", "rule", "operators", "keys", "rules"]) {
    for (const unset of [undefined, null, "", 0, []]) await assert.rejects(requireApproval(approved, { [name]: unset }), InputError, name);
  }
});
