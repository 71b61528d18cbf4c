// The committed WebAssembly is not compared with the source byte by byte: its bytes change with the Go release
// and with any edit to a package that it imports. It must accept and refuse the same files as the source.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { gunzipSync } from "node:zlib";
import { program, type Cluster } from "./cluster.js";
import { agents, allDone, argue, bounceRun, clearRound, contestedRound, open, propose } from "./decisions.js";
import { expect, test } from "./fixtures.js";

declare const Go: new () => { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };
declare const deliberdVerify: (request: string) => string;

const read = (path: string) => readFileSync(join(import.meta.dirname, "../..", path));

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
  return files.map((file, i) => ({ genesis: i % 2 ? trustFile : genesis, file: JSON.stringify(file) }));
}

const places = 8;

/** The file with one letter or digit changed, for each of several places. */
function changes(file: string) {
  return Array.from({ length: places }, (_, i) => {
    const from = Math.floor((file.length * (i + 0.5)) / places);
    return file.slice(0, from) + file.slice(from).replace(/[a-z0-9]/i, (char) => (char === "1" ? "2" : "1"));
  });
}

/** A response without the wording of its error, which may change freely. */
function judgement(response: string) {
  const { error, ...proven } = JSON.parse(response) as { error?: { code: string } };
  return error?.code ?? proven;
}

test.use({ voters: 2 });

test("the committed verifier accepts and refuses the same files as the source", async ({ cluster }) => {
  const stored = ["clear", "close", "ruled"].map((name) => ({
    genesis: read("proof/evidence/testdata/genesis.json").toString(), file: read(`proof/evidence/testdata/${name}.json`).toString(),
  }));
  const valid = [...stored, ...(await freshFiles(cluster))];
  const requests = [...valid, ...valid.flatMap(({ genesis, file }) => changes(file).map((changed) => ({ genesis, file: changed })))].map((request) => JSON.stringify(request));
  const source = execFileSync(program("verifier"), { input: `${requests.join("\n")}\n`, encoding: "utf8", maxBuffer: 1 << 26 }).trimEnd().split("\n").map(judgement);
  expect(source.slice(0, valid.length).filter((result) => typeof result === "string")).toEqual([]);
  expect(source.filter((result) => typeof result === "string").length).toBeGreaterThan(0.8 * places * valid.length);

  runInThisContext(read("web/src/proof/wasm_exec.js").toString());
  const go = new Go();
  void go.run((await WebAssembly.instantiate(gunzipSync(read("node/internal/console/dist/verifier.wasm.gz")), go.importObject)).instance);
  expect(requests.map((request) => judgement(deliberdVerify(request))), 'once all other work is done, run "npm run build:verifier" in web/ and commit the result').toEqual(source);
});
