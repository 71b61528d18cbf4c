import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { AcpView, AgoraView, BounceView, Explanation, RoundView } from "../src/decisions/wire.js";
import { bounceRun, clearRound, contestedRound, propose, submit, toolCall } from "./decisions.js";
import { button, expect, forge, openDetails, test, verified } from "./fixtures.js";

const otherGenesis = join(import.meta.dirname, "../../proof/evidence/testdata/genesis.json");

test("a forged response is refused with the reason", async ({ cluster, signIn }) => {
  const decide = async (choice: string) => {
    const roundId = await propose(cluster, toolCall("delete_file", { path: "/srv" }), ["ben"]);
    await cluster.act("ben", "agora.vote", { roundId, choice });
    return roundId;
  };
  const [rejected, approved, proposal] = [await decide("no"), await decide("yes"), await submit(cluster, { amount: 10 })];
  await cluster.act("ben", "acp.respond", { proposal_id: proposal, response_type: "challenge", confidence: 1 });
  const [agora, acp, round, run] = [`agora/${rejected}`, `acp/${proposal}`, `deliberatic/${await clearRound(cluster, "Which pump?")}`, `bounce/${await bounceRun(cluster)}`];
  const otherProof = await cluster.query<object>("node.proof", { type: "agora.resolved", subject: approved });
  const page = await signIn("kim");

  const refuses = async <T>(path: string, method: string, change: (result: T) => unknown, reason: string | RegExp) => {
    await page.goto("/#/nothing");
    await expect(page.getByText("There is no such page")).toBeVisible();
    await forge(page, method, change);
    await page.goto(`/#/decisions/${path}`);
    await expect(page.getByRole("alert")).toContainText(reason);
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Refused: the result does not verify");
    await page.unrouteAll({ behavior: "wait" });
  };
  const set = (object: unknown, fields: object) => Object.assign(object as object, fields);
  type Proof = { leaf: { text: { data: { resolution: object } } } };

  await refuses<AgoraView>(agora, "agora.get", (v) => set(v.resolution, { outcome: "approved" }), 'reports the outcome "approved", but the proof shows "rejected"');
  await refuses<AgoraView>(agora, "agora.get", (v) => set(v.resolution?.tally, { yesWeight: 5 }), "resolution");
  await refuses<AgoraView>(agora, "agora.get", (v) => set(v.approval, { approved_by: ["kim"] }), "he approval");
  await refuses<AgoraView>(agora, "agora.get", (v) => set(v.proposal.action, { tool: "read_file" }), "an action with the hash");
  await refuses<Proof>(agora, "node.proof", (p) => set(p.leaf.text.data.resolution, { outcome: "approved" }), "does not hash to its hash");
  await refuses<Proof>(agora, "node.proof", (p) => set(p, otherProof), "reports the event");
  await refuses(agora, "membership.genesis", (g) => set(g, { genesis: JSON.parse(readFileSync(otherGenesis, "utf8")) as object }), "the genesis of another cluster");
  await refuses<AcpView>(acp, "acp.get", (v) => set(v.resolution, { outcome: "approved" }), "reports the outcome");
  await refuses<AcpView>(acp, "acp.get", (v) => set(v.resolution, { votes_for: 3 }), "reports the tally");
  await refuses<AcpView>(acp, "acp.get", (v) => set(v.payload, { amount: 99 }), "a payload with the hash");
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v.verdict, { answer: "pump B" }), 'reports the answer "pump B", but the proof shows "pump A"');
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v.verdict, { author: "ben" }), "The verdict that the node reports differs");
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v.verdict, { evidence_root: "0".repeat(64) }), "The verdict that");
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v.round, { title: "Which valve?" }), "The question");
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v.arguments[0], { text: "never said" }), "set of arguments");
  await refuses<RoundView>(round, "deliberatic.get", (v) => set(v, { verdict: null, state: { ...v.state, phase: "approved" } }), "reports the outcome");
  await refuses<Explanation>(round, "deliberatic.explain", (e) => set(e.arguments[0], { sigma_nano: 1 }), "set of strengths");
  await refuses<BounceView>(run, "bounce.get", (v) => set(v, { document: "Invoices are never due." }), "a document with the hash");

  await button(page, "Try again").click();
  await expect(verified(page)).toBeVisible();

  await test.step("an outcome whose proof the node withholds is not shown as verified", async () => {
    const pending = await propose(cluster, { deploy: 1 }, ["ben"]);
    await forge<AgoraView>(page, "agora.get", (v) => set(v, { resolution: { outcome: "approved", resolvedAt: 1 } }));
    await page.goto(`/#/decisions/agora/${pending}`);
    await expect(page.locator(".meta .badge")).toHaveText(["Reported: approved", "Not verified"]);

    await forge(page, "deliberatic.export", (file) => set(file, { signed: undefined }));
    await page.goto(`/#/decisions/${round}`);
    await expect(page.locator(".meta .badge")).toHaveText(["Reported: decided", "Not verified"]);
    await page.unrouteAll({ behavior: "wait" });
  });
});

test("an export is verified offline against a pinned genesis, and a changed one is refused with the reason", async ({ cluster, page }) => {
  await cluster.cli("evidence", "export", await contestedRound(cluster, "Which region?"), "--out", "round.json");
  await cluster.cli("proof", "get", "2", "--out", "leaf.json");
  const exported = readFileSync(join(cluster.dir, "round.json"), "utf8");
  const pin = (file: string) => page.getByLabel("genesis.json").setInputFiles(file);
  const check = (name: string, content: string | Buffer) => page.getByLabel("an export or a proof").setInputFiles(cluster.file(name, content));

  await page.goto(`${cluster.url}/#/verify`);
  await pin(cluster.file("wrong.json", "{}"));
  await expect(page.getByRole("alert")).toContainText("This is not a genesis file");
  await pin(join(cluster.dir, "round.json"));
  await expect(page.getByRole("alert").locator("strong")).toHaveText("This is an export or a proof, not a genesis file");
  await pin(otherGenesis);
  await page.context().setOffline(true);
  await check("elsewhere.json", exported);
  await expect(page.getByRole("heading", { name: "Refused: elsewhere.json" })).toBeVisible();
  await expect(page.getByRole("alert")).toContainText("from another cluster");

  await button(page, "Change").click();
  await pin(cluster.genesis);
  await check("round.json", exported);
  await expect(page.getByText("Verified: round.json")).toBeVisible();
  await openDetails(page);
  await expect(page.getByText("PBFT certificate")).toBeVisible();
  await check("proof.json", readFileSync(join(cluster.dir, "leaf.json")));
  await expect(page.getByText("Verified: proof.json")).toBeVisible();

  const at = exported.lastIndexOf("Frankfurt");
  const changes: [string | Buffer, RegExp][] = [
    [`${exported.slice(0, at)}Frankfort${exported.slice(at + 9)}`, /^\s*This file was changed.*bytes \d+ to \d+: /s],
    [exported.replace("Frankfurt", "Frankfort"), /^\s*This file was changed/],
    [exported.slice(0, 500), /wrong_evidence/],
    [Buffer.from([0xff, 0xfe, 0]), /not UTF-8/],
  ];
  for (const [i, [content, reason]] of changes.entries()) {
    await check(`changed${i}.json`, content);
    await expect(page.getByRole("heading", { name: `Refused: changed${i}.json` })).toBeVisible();
    await expect(page.getByRole("alert")).toContainText(reason);
    await expect(page.getByText("Verified:")).toHaveCount(0);
  }
});

test("of valid decisions, only a Deliberatic round downloads the WebAssembly", async ({ cluster, signIn }) => {
  const roundId = await propose(cluster, toolCall("delete_file", { path: "/srv" }), ["ben"]);
  await cluster.act("ben", "agora.vote", { roundId, choice: "yes" });
  const page = await signIn("kim");
  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  const downloadsAfter = async (path: string) => {
    await page.goto(`/#/decisions/${path}`);
    await page.reload();
    await expect(verified(page)).toBeVisible();
    return requested.some((url) => url.includes("verifier.wasm.gz"));
  };
  expect(await downloadsAfter(`agora/${roundId}`)).toBe(false);
  expect(await downloadsAfter(`bounce/${await bounceRun(cluster)}`)).toBe(false);
  expect(await downloadsAfter(`deliberatic/${await clearRound(cluster, "Which pump?")}`)).toBe(true);
});

test("a browser without WebCrypto verifies a proof", async ({ cluster, page }) => {
  await cluster.cli("proof", "get", "2", "--out", "leaf.json");
  await page.addInitScript(() => Object.defineProperty(crypto, "subtle", { value: undefined }));
  await page.goto(`${cluster.url}/#/verify`);
  await page.getByLabel("genesis.json").setInputFiles(cluster.genesis);
  await page.getByLabel("an export or a proof").setInputFiles(join(cluster.dir, "leaf.json"));
  await expect(page.getByText("Verified: leaf.json")).toBeVisible();
});

test("a verifier other than the one that the page was built with is not run", async ({ cluster, page }) => {
  await page.route("**/verifier.wasm.gz*", (route) => route.fulfill({ body: "another program" }));
  await page.goto(`${cluster.url}/#/verify`);
  await page.getByLabel("genesis.json").setInputFiles(cluster.genesis);
  await expect(page.getByRole("alert")).toContainText("No node supplied this page's verifier");
});
