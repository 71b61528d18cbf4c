import type { Page } from "@playwright/test";
import type { Cluster } from "./cluster.js";
import { toolCall } from "./decisions.js";
import { button, expect, forge, standing, test, verified } from "./fixtures.js";

const call = toolCall("deploy", { to: "production", $earlier: [{ subject: "ada/1", status: "rejected" }] }, "ci");

/** In ops.deploy, kim approves with a reason, and lee may declare an emergency. Only kim can change that. */
async function setRule(cluster: Cluster) {
  const [kim, lee] = await Promise.all(["kim", "lee"].map(async (id) => (await cluster.query<{ origin: string }>("registry.get", { id })).origin));
  const groups = [{ need: 1, members: { kim } }];
  const record = { domain: "ops.deploy", owners: ["ops"], rule: { groups, reason: true, emergency: { lee } }, change: { groups }, readers: "members" };
  await cluster.act("ops", "membership.claim", { pattern: "ops.*", owners: ["ops"] });
  await cluster.act("ops", "registry.set_domain", { record });
  return record;
}

const request = async (cluster: Cluster) => (await cluster.act("ada", "agora.propose", { action: call, domain: "ops.deploy", approvals: 1 })).result.roundId;

async function approve(page: Page, reason: string) {
  await page.getByLabel("Reason", { exact: true }).fill(reason);
  await button(page, "Approve").click();
}

test("a yes under a rule gives a reason, and verifies with the browser's key", async ({ cluster, signIn }) => {
  await setRule(cluster);
  const roundId = await request(cluster);
  const page = await signIn("kim");
  await expect(page.getByRole("row", { name: "kim 0 of 1" })).toBeVisible();
  await expect(page.locator(".requests .call-facts")).toHaveText("From ada on ci");
  await expect(page.locator(".technical")).toContainText("ops.deploy@1");
  await expect(page.getByText("Restricted to")).toBeVisible();
  await approve(page, "");
  await expect(page.getByText("rule asks for a reason")).toBeVisible();
  await approve(page, "tested");
  await expect(verified(page)).toBeVisible();

  await page.goto("/#/devices");
  const keys = cluster.file("approvers.keys", await page.getByLabel("Line for a keys file").inputValue());
  await cluster.cli("proof", "get", "--decision", roundId, "--out", "call.proof", "--as", "ada");
  const demands = ["--call", JSON.stringify(call), "--approvals", "1", "--rule", "ops.deploy", "--keys", keys];
  expect(await cluster.cli("proof", "verify", "call.proof", "--trust", cluster.genesis, ...demands)).toContain("the signatures of kim");
});

test("a node that shows another call gets no yes for the real one", async ({ cluster, signIn }) => {
  await setRule(cluster);
  const page = await signIn("kim");
  await forge<{ proposal: { action: object } }>(page, "agora.get", (view) => (view.proposal.action = { ...call, arguments: { to: "staging" } }));
  await request(cluster);
  await expect(page.locator("dd-decision").getByText("staging").first()).toBeVisible();
  await approve(page, "only staging");
  await expect(page.getByText("other_call")).toBeVisible();
});

test("an emergency is confirmed, acknowledged, and named by its proof", async ({ cluster, signIn }) => {
  await setRule(cluster);
  const roundId = await request(cluster);
  const lee = await signIn("lee");
  await lee.goto(`/#/decisions/agora/${roundId}`);
  await lee.getByLabel("Reason", { exact: true }).fill("the site is down");
  await button(lee, "Allow as an emergency").click();
  await expect(lee.getByText("Confirm that this is an emergency.")).toBeVisible();
  await lee.getByLabel("This is an emergency").check();
  await button(lee, "Allow as an emergency").click();
  await expect(standing(lee)).toHaveText("Emergency: allowed by lee alone.");
  await expect(verified(lee)).toBeVisible();

  const kim = await signIn("kim");
  await expect(kim.getByText("the site is down")).toBeVisible();
  await expect(kim.getByRole("region", { name: "Earlier decisions" })).toContainText("Rejected · ada/1");
  await button(kim, "Acknowledge").click();
  await expect(kim.getByText("Nothing waits for you")).toBeVisible();

  const proof = cluster.file("emergency.proof", await cluster.cli("proof", "get", "--decision", roundId, "--as", "ada"));
  await kim.goto("/#/verify");
  await button(kim, "Use the cluster that I am signed in to").click();
  await kim.getByLabel("Choose or drop an export or a proof").setInputFiles(proof);
  await expect(kim.getByText("Emergency: lee has allowed this alone")).toBeVisible();
  await expect(kim.getByText("ops.deploy, version 1")).toBeVisible();
  await expect(kim.getByRole("group", { name: "Approvers" }).getByRole("row", { name: /^lee ops .* ops$/ })).toBeVisible();
});

test("a member sees what a change does before agreeing, and is told of a reset", async ({ cluster, signIn }) => {
  const record = await setRule(cluster);
  await cluster.act("ops", "registry.set_domain", { record: { ...record, readers: "everybody" }, previous: 1 });
  const page = await signIn("kim");
  await expect(page.locator(".differences li")).toHaveText(["Who can read requests Everybody Before: Only those involved"]);
  await expect(page.locator(".diff-line.bad, .diff-line.good")).toHaveText(['−readers: "members"', '+readers: "everybody"']);
  await button(page, "Agree").click();
  await expect.poll(async () => (await cluster.query<{ version: { version: number } }>("registry.domain", { domain: "ops.deploy" })).version.version).toBe(2);

  await cluster.act("ops", "membership.claim", { pattern: "ops.*", owners: ["ops"] });
  await page.getByRole("link", { name: /resets the records/ }).click();
  await expect(page.getByText("a new claim removes every record there")).toBeVisible();
});

test("an unconfirmed node is listed as its inviter's", async ({ signIn }) => {
  const page = await signIn("kim");
  await forge<{ members: object[] }>(page, "membership.members", ({ members }) => Object.assign(members[0] ?? {}, { unconfirmed_for: "bolt" }));
  await page.goto("/#/cluster");
  await expect(page.getByRole("cell", { name: "ops Unconfirmed: invited for bolt" })).toBeVisible();
});

test("a pending quota is listed once, with its rejections and its failed preview", async ({ signIn }) => {
  const page = await signIn("kim");
  const vote = { approvals: ["ops"], weight: 1, needed: 2, rejections: ["cora"], expires_ms: Date.now() + 60_000 };
  const change = { ...vote, change: "01JD0000000000000000000000", what: "quota", subject: "bolt" };
  await forge<{ changes: object[] }>(page, "membership.changes", ({ changes }) => changes.push(change));
  await forge<{ quotas: object[] }>(page, "registry.wanted", ({ quotas }) => quotas.push({ ...vote, principal: "bolt" }));
  await page.goto("/#/cluster");
  await expect(page.getByRole("cell", { name: /Quota/ })).toHaveText([/preview of this change has failed[^]*Rejected by cora/]);
});
