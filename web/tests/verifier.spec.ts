// Compares the console's two verifiers with the Go source. The committed WebAssembly must give the same results, and
// only a difference here calls for a rebuild. The SDK must give the same result or none, and one for ordinary proofs.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { runInThisContext } from "node:vm";
import { gunzipSync } from "node:zlib";
import { verifyWithSdk } from "../src/proof/sdk.js";
import type { Verification, Verified } from "../src/proof/verifier.js";
import { changedCharacters, changedForms } from "./changed-files.js";
import { program, type Cluster } from "./cluster.js";
import { agents, allDone, argue, bounceRun, clearRound, contestedRound, open, propose } from "./decisions.js";
import { expect, test } from "./fixtures.js";

declare const Go: new () => { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };
declare const deliberdVerify: (request: string) => string;

interface Case extends Verification {
  name: string;
  recoveries?: string[];
}

/** What is proven, or the code of the refusal. An error's wording may change freely. */
type Judgement = Verified | string;

const root = join(import.meta.dirname, "../..");
const read = (path: string) => readFileSync(join(root, path));

/** Exports and proofs from this build, with a change of the voters among their links. */
async function freshFiles(cluster: Cluster) {
  const tracked = await open(cluster, "by track record", agents, { method: "track-record" });
  const winner = await argue(cluster, "ada", "position", { round: tracked, answer: 1 });
  await allDone(cluster, tracked);
  for (const who of ["ada", "ben"]) await argue(cluster, who, "confirm", { round: tracked, winner, accept: true });
  const rounds = [tracked, await contestedRound(cluster, "contested")];
  const judged = await clearRound(cluster, "judged", { probability: 0.8 });
  await cluster.act("ops", "deliberatic.outcome", { round: judged, answer: "pump B" });
  const roundId = await propose(cluster, { deploy: 1 }, ["ben"]);
  const vote = await cluster.act("ben", "agora.vote", { roundId, choice: "yes" });
  const proofs = [{ type: "agora.resolved", subject: roundId }, { type: "bounce.ended", subject: await bounceRun(cluster) }, { action: vote.action_id }];
  const files = await Promise.all([
    ...[...rounds, judged].map((round) => cluster.query("deliberatic.export", { round })),
    ...proofs.map((wanted) => cluster.query("node.proof", wanted, "ben")),
  ]);
  const genesis = readFileSync(cluster.genesis, "utf8");
  const { links, leaf } = files.at(-1) as { links: unknown; leaf: { note: string } };
  const trustFile = JSON.stringify({ trust: 1, genesis: JSON.parse(genesis) as unknown, links, note: leaf.note });
  return files.map((file, i) => ({ name: `fresh file ${i}`, genesis: i % 2 ? trustFile : genesis, file: JSON.stringify(file) }));
}

interface Vector {
  name: string;
  genesis: unknown;
  proof: unknown;
  accept?: string[];
  pins?: string[];
}

/** The vectors that package proof writes for the SDKs. Those of approvals have the passkeys. */
function sharedVectors(...groups: string[]): Case[] {
  const { outputDir } = test.info();
  mkdirSync(outputDir, { recursive: true });
  const path = join(outputDir, "vectors.json");
  execFileSync("go", ["test", "-vet=off", "./proof", "-run", "VectorsForTheSDKs", "-sdk-vectors", path], { cwd: root });
  const vectors = JSON.parse(readFileSync(path, "utf8")) as Record<string, Vector[]>;
  return groups.flatMap((group) => vectors[group] ?? []).map(({ name, genesis, proof, accept, pins }) => ({
    name,
    genesis: JSON.stringify(genesis),
    file: JSON.stringify(proof),
    recoveries: accept,
    pins,
  }));
}

function judgement(response: string): Judgement {
  const { error, ...proven } = JSON.parse(response) as Verified & { error?: { code: string } };
  return error?.code ?? proven;
}

function judgeWithSource(requests: Verification[]): Judgement[] {
  const input = requests.map((request) => `${JSON.stringify(request)}\n`).join("");
  const output = execFileSync(program("verifier"), { input, encoding: "utf8", maxBuffer: 1 << 26 });
  return output.trimEnd().split("\n").map(judgement);
}

const accepted = (result?: Judgement) => (typeof result === "string" ? undefined : result);

/** Adds the id of each valid genesis, as the Verify page does when it pins one. */
function withKnownClusters<T extends Case>(cases: T[]): T[] {
  const geneses = [...new Set(cases.map(({ genesis }) => genesis))];
  const results = judgeWithSource(geneses.map((genesis) => ({ genesis })));
  return cases.map((each) => ({ ...each, knownCluster: accepted(results[geneses.indexOf(each.genesis)])?.cluster }));
}

/** No page reads Go's list of passkeys. */
function shown(result?: Judgement) {
  const copy = structuredClone(result);
  Reflect.deleteProperty(accepted(copy)?.leaf ?? {}, "passkeys");
  return copy;
}

/** Expects the verifiers to agree. Returns the codes of the refusals, and the valid cases that needlessly take Go. */
async function compare(cases: Case[]) {
  const source = judgeWithSource(cases);
  const wasmDifferences = [];
  const sdkDifferences = [];
  const leftToGo = [];
  for (const [i, each] of cases.entries()) {
    const { name } = each;
    const want = source[i];
    const wasm = judgement(deliberdVerify(JSON.stringify(each)));
    if (!isDeepStrictEqual(wasm, want)) wasmDifferences.push({ name, want, wasm });
    const sdk = await verifyWithSdk(each);
    if (sdk && !isDeepStrictEqual(sdk, shown(want))) sdkDifferences.push({ name, want, sdk });
    const valid = accepted(want);
    if (!sdk && valid && !valid.round && !valid.leaf?.recoveries) leftToGo.push(name);
  }
  const rebuild = 'once all other work is done, run "npm run build:verifier" in web/ and commit the result';
  expect.soft(wasmDifferences, rebuild).toEqual([]);
  expect.soft(sdkDifferences, "src/proof/sdk.ts must give Go's result or none").toEqual([]);
  return { refusals: source.filter((result) => typeof result === "string"), leftToGo };
}

/** The case with each change of one of its files. */
function changed(original: Case, field: "genesis" | "file", change: (text: string) => string[]): Case[] {
  const texts = change(original[field] ?? "");
  return texts.map((text, i) => ({ ...original, name: `${original.name}, ${field}: ${change.name} ${i}`, [field]: text }));
}

test.use({ voters: 2 });

test.beforeAll(async () => {
  runInThisContext(read("web/src/proof/wasm_exec.js").toString());
  const go = new Go();
  const code = gunzipSync(read("node/internal/console/dist/verifier.wasm.gz"));
  void go.run((await WebAssembly.instantiate(code, go.importObject)).instance);
});

test("the verifiers agree on stored, fresh and changed files", async ({ cluster }) => {
  const stored = ["clear", "close", "ruled"].map((name) => ({
    name,
    genesis: read("proof/evidence/testdata/genesis.json").toString(),
    file: read(`proof/evidence/testdata/${name}.json`).toString(),
  }));
  const valid = withKnownClusters([...stored, ...(await freshFiles(cluster))]);
  // One proof is of an event under the genesis, and the other of a response under a trust file.
  const proofs = valid.slice(-2);
  const geneses = proofs.map((each) => ({ ...each, name: `the genesis of ${each.name}`, file: undefined }));
  const indented = proofs.map((each) => ({ ...each, file: JSON.stringify(JSON.parse(each.file), null, 2) }));
  expect.soft(await compare([...valid, ...geneses, ...indented])).toEqual({ refusals: [], leftToGo: [] });

  const damaged = valid.flatMap((each) => changed(each, "file", changedCharacters));
  expect((await compare(damaged)).refusals.length).toBeGreaterThan(0.8 * damaged.length);

  await compare([
    ...proofs.flatMap((each) => changed(each, "file", changedForms)),
    ...[...proofs, ...geneses].flatMap((each) => changed(each, "genesis", changedForms)),
    ...[...proofs, ...geneses].flatMap((each) => changed(each, "genesis", changedCharacters)),
  ]);

  await test.step("a genesis without operators lacks no signature, and is refused", async () => {
    const empty = { ...(JSON.parse(readFileSync(cluster.genesis, "utf8")) as object), operators: [], signatures: {} };
    const { refusals } = await compare([{ ...geneses[0], name: "no operators", genesis: JSON.stringify(empty) }]);
    expect(refusals).toEqual(["bad_genesis"]);
  });
});

test("the verifiers agree on the SDKs' vectors", async () => {
  const { refusals, leftToGo } = await compare(withKnownClusters(sharedVectors("proofs", "approvals")));
  for (const code of ["bad_passkey", "bad_trust_file", "epoch_conflict", "epoch_ended", "recovery_not_accepted"]) {
    expect(refusals).toContain(code);
  }
  expect(leftToGo).toEqual([]);
});

test("the verifiers agree on malformed content that a quorum has signed", async () => {
  const cases = withKnownClusters(sharedVectors("signed"));
  const { refusals, leftToGo } = await compare(cases);
  expect(refusals).toEqual(expect.arrayContaining(["bad_committee", "bad_passkey", "wrong_proof"]));
  expect(refusals.length + leftToGo.length, "the SDK verifies the harmless changes").toBeLessThan(cases.length);
});
