import type { Page } from "@playwright/test";
import { agents, allDone, argue, evidence, open, propose, secret, submit, toolCall } from "./decisions.js";
import { button, expect, forge, standing, test, verified } from "./fixtures.js";

const visible = (page: Page) => page.locator("main").innerText();

test("a vote needs approvals by default, and waits while it can still get them", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  await page.goto("/#/decisions/new");
  await page.getByLabel("Title").fill("Release");
  const voters = page.getByRole("group", { name: "Voters" });
  for (const name of agents) await voters.getByRole("checkbox", { name }).check();
  await expect(voters.getByRole("checkbox", { name: "kim" })).toHaveCount(0);
  await page.getByLabel("Approvals needed").fill("2");
  await button(page, "Open decision").click();
  await expect(standing(page)).toHaveText("Waiting for 2 approvals.");
  const roundId = page.url().replace(/.*\/agora\//, "");
  await cluster.act("ada", "agora.vote", { roundId, choice: "yes" });
  await cluster.act("ben", "agora.vote", { roundId, choice: "no" });
  await expect(page.getByRole("row", { name: "ben Rejected" })).toBeVisible();
  await expect(standing(page)).toHaveText("Waiting for 1 more approval. ada has approved.");
  await cluster.act("cyd", "agora.vote", { roundId, choice: "yes" });
  await expect(standing(page)).toHaveText("Approved by ada and cyd.");
  await expect(verified(page)).toBeVisible();
});

test("a tool call is shown in plain words, with its hidden arguments and what became of it", async ({ cluster, signIn }) => {
  const call = toolCall("move_file", { destination: "/b", source: "/srv/a", password: secret, env: { TOKEN: secret } }, "secure-filesystem-server");
  const subject = await submit(cluster, call, { escalate_policy: "approval" });
  const page = await signIn("kim");
  const row = page.getByRole("list", { name: "Requests" }).getByRole("link");
  await expect(row).toContainText(/move_file source: \/srv\/a.*destination: \/b.*password: hidden.*From ada.*on secure-filesystem-server/s);
  await expect(page.locator(".fields dt")).toHaveText(["source", "destination", "password", "env"]);
  await expect(page.locator(".fields .badge")).toHaveText(["Hidden", "Hidden"]);
  await expect(page.getByText("Hidden from you: env.TOKEN and password")).toBeVisible();
  expect(await visible(page)).not.toMatch(/hmac|escalat|resolve|ACP|policy|ops\.deploy/i);

  await button(page, "Approve").click();
  await expect(page.getByText("The call has not run yet")).toBeVisible();
  for (const [result, words, label] of [["unknown", "It is unknown whether the call ran", "May have run"], ["failed", "The call failed", "Failed"]] as const) {
    await cluster.act("ada", "gate.report", { subject, result });
    await expect(page.getByText(words)).toBeVisible();
    await expect(row.locator(".badge")).toHaveText(["Approved", label]);
  }

  await propose(cluster, { title: "Another" }, ["kim"]);
  await forge<{ omitted: number }>(page, "agent.inbox", (inbox) => (inbox.omitted = 7));
  await page.reload();
  await expect(page.getByText("7 more requests are not shown")).toBeVisible();
  await page.unrouteAll({ behavior: "wait" });
});

test("an approval that does not count is neither offered nor shown as one", async ({ cluster, signIn }) => {
  const proposal_id = await submit(cluster, toolCall("drop_table", {}), { quorum: 3 });
  await cluster.act("ada", "acp.escalate", { proposal_id });
  const page = await signIn("kim");
  await expect(button(page, "Reject")).toBeVisible();
  await expect(button(page, "Approve")).toHaveCount(0);
  await cluster.act("lee", "acp.resolve", { proposal_id, outcome: "approved" });
  await expect(standing(page)).toHaveText("Not approved.");
  await expect(page.locator(".meta .badge")).toHaveText(["Not approved", "Verified"]);
});

test("a person who has answered can challenge and support each later argument", async ({ cluster, signIn }) => {
  const round = await open(cluster, "Which region?", ["ada", "ben", "kim"]);
  const page = await signIn("kim");
  const item = (words: string) => page.getByRole("list", { name: "Arguments" }).getByRole("listitem").filter({ hasText: words });
  const reply = async (about: string, move: string, words: string) => {
    await item(about).getByRole("button", { name: move }).click();
    await item(about).getByRole("textbox").fill(words);
    await item(about).getByLabel("Your evidence is").selectOption("Strong");
    await item(about).getByRole("button", { name: "Send" }).click();
    await expect(page.getByRole("list", { name: "Arguments" }).locator("form")).toHaveCount(0);
  };
  await page.getByRole("textbox", { name: "Your answer" }).fill("north");
  await button(page, "Send answer").click();
  await expect(button(page, "Nothing to add")).toBeEnabled();

  const south = await argue(cluster, "ada", "position", { round, answer: "south", evidence: evidence(0.6) });
  await argue(cluster, "ben", "challenge", { round, target: south, text: "Too far.", evidence: evidence(0.5) });
  await reply("ada proposes", "Challenge", "It floods.");
  await reply("Too far.", "Support", "Measured 90 ms.");
  await reply("kim proposes", "Add evidence", "the survey");
  await expect(item("It floods.")).toContainText("kim challenges “south”");
  await expect(item("Measured 90 ms.")).toContainText("kim supports ben's challenge");
  await expect(item("kim proposes")).toContainText("strong, from the survey");
  await expect(item("ada proposes").getByRole("button")).toHaveText(["Support"]);

  await button(page, "Nothing to add").click();
  await allDone(cluster, round, ["ada", "ben"]);
  await expect(button(page, "Confirm “north”")).toBeVisible();
  await expect(button(page, "Support")).toHaveCount(0);
});

test("a debate on a tool call ends as an approval, whose approvers are verified", async ({ cluster, signIn }) => {
  const round = await open(cluster, "A call", ["ben", "cyd", "lee"], { task: toolCall("drop_table", {}), options: ["allow", "deny"] });
  const winner = await argue(cluster, "ben", "position", { round, answer: "allow", evidence: evidence(0.9) });
  await allDone(cluster, round, ["ben", "cyd", "lee"]);
  for (const who of ["ben", "cyd"]) await argue(cluster, who, "confirm", { round, winner, accept: true });
  const page = await signIn("kim");
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await expect(standing(page)).toHaveText("The participants approved the call.");
  await expect(page.locator(".meta .badge")).toHaveText(["Approved", "Verified"]);
});
