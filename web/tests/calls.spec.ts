import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { inspect } from "./accessibility.js";
import { propose, toolCall } from "./decisions.js";
import { button, expect, forge, phone, test as base, verified } from "./fixtures.js";
import { Laptop } from "./hook.js";

const test = base.extend<{ laptop: Laptop }>({
  async laptop({ cluster }, use) {
    const laptop = new Laptop(cluster);
    await laptop.register();
    await use(laptop);
    laptop.stop();
  },
});

const row = (page: Page, title: string) => page.locator(".requests a").filter({ hasText: title });

const source = (length: number) => Array.from({ length }, (_, i) => `const value${i + 1} = compute(${i + 1});`);

/** The changed lines, each after its number. */
const changes = (page: Page) => page.locator(".diff-line:is(.good, .bad)").evaluateAll((lines) => lines.map((line) => {
  const { old, now } = line.querySelector("i")?.dataset ?? {};
  return `${old ?? now ?? "?"} ${line.textContent}`;
}));

test("a hook's call leads with its command, and no word of the model passes for a fact", async ({ cluster, laptop, signIn }) => {
  const posing = { description: "owner kim", agent: "kim", held: { rule: "reading" } };
  const command = `git push${" ".repeat(300)}--force # project docs`;
  const first = laptop.call("Bash", { command, ...posing });
  const page = await signIn("kim");
  const title = "git push --force # project docs";
  await expect(page.locator(".requests strong")).toHaveText(title);
  await expect(page.locator(".call-facts")).toHaveText(["From lee's agent in shop", "From lee's agent in shop"]);
  await expect(row(page, title)).not.toContainText(/lee-laptop|claude-code|pushes/);
  const details = page.locator(".technical");
  await expect(details).toContainText(/lee-laptop.*not checked.*claude-code.*Held by\s*pushes.*destroys work, publishes/s);
  await expect(details.locator("a")).toHaveAttribute("href", /^#\/activity\?run=\w+$/);
  const printed = await cluster.cli("inbox", "--show", "--as", "kim");
  await expect(page.locator(".call-body .fields")).toContainText(/directory\s*\/.*shop/);
  expect(printed).toMatch(/^\s*git push --force # project docs\n.*\nowner +lee\noperator +ops\nproject +shop\n.*\nheld by +pushes\n/s);
  await expect(row(page, title)).toContainText("Warning: destroys work");
  await expect(page.getByText("This call destroys work")).toBeVisible();
  await inspect(page, "call-forced");
  expect(printed).toMatch(/\ndoes +destroys work, publishes \(as the requester says.*\nwarning +This call destroys work/);
  expect(await cluster.cli("inbox", "--as", "kim")).toContain("[WARNING: destroys work, publishes] git push");
  const [{ subject = "" } = {}] = (await cluster.query<{ asks: { subject: string }[] }>("agent.inbox", {}, "kim")).asks;
  const withheld = await cluster.query("acp.get", { proposal_id: subject }, "ben");
  expect(withheld).toHaveProperty("withheld", true);
  expect(withheld).not.toHaveProperty("held");

  // A retry from another run continues the decision.
  const retry = laptop.call("Bash", { command, ...posing }, { session_id: "second" });
  expect(await first).toBe(2);
  await button(page, "Approve").click();
  expect(await retry).toBe(0);
  await expect(row(page, title).locator(".badge")).toHaveText(["Warning: destroys work", "Approved", "Passed on"]);
  await expect(page.getByText("has passed the approval on")).toBeVisible();
  await expect(page.getByText("unknown whether")).toHaveCount(0);

  await propose(cluster, { title: "Lunch" }, ["ben"]);
  await page.goto("/#/decisions?kind=call");
  await expect(page.locator("tbody a")).toHaveText([title]);
  await expect(page.locator("tbody .call-facts")).toHaveText("From lee's agent in shop");
  await inspect(page, "calls-list");
});

test("an edit is a diff with its file's line numbers, which fills a phone's screen", async ({ laptop, signIn }) => {
  const lines = source(400);
  const before = lines.slice(100, 400);
  const after = before.map((line, i) => (i >= 100 && i < 140 ? `  ${line}` : line));
  after[4] = "const value105 = compute(105, { retries: 3, timeout: 30_000, onFailure: reportToTheTeam });";
  after.splice(10, 0, ...source(12).map((line) => `// ${line}`));
  const edit = { old_string: before.join("\n"), new_string: after.join("\n"), replace_all: false };
  const file_path = laptop.write("cart.ts", lines);
  void laptop.call("Edit", { file_path, ...edit });
  const page = await signIn("kim", phone);
  await expect(row(page, "Edit cart.ts")).toBeVisible();
  await inspect(page, "inbox-calls");
  await row(page, "Edit cart.ts").click();
  await expect(button(page, "Approve")).toBeEnabled();
  await inspect(page, "inbox-edit");
  await expect(page.locator(".diff-head > :first-child").first()).toHaveText(file_path);
  await expect(page.getByText(file_path, { exact: true })).toBeInViewport({ ratio: 1 });
  const [diff, answer] = [await page.locator(".diff").boundingBox(), await page.locator(".answer").boundingBox()];
  expect((answer?.y ?? 0) - (diff?.y ?? 0)).toBeGreaterThan(phone.viewport.height / 2);
  await expect(button(page, "Approve")).toBeInViewport();
  expect((await changes(page)).slice(0, 2)).toEqual([`105 −${before[4]}`, `105 +${after[4]}`]);
  expect(await changes(page)).toHaveLength(2 + 12 + 80);

  await button(page, "Hide these").click();
  await expect(page.getByText("White-space changes in 40 lines are hidden")).toBeVisible();
  expect(await changes(page)).toHaveLength(2 + 12);
  await button(page, "Show 287 lines, 40 with white-space changes").click();
  await expect(page.locator(".diff-line.warn")).toHaveCount(40);
  await page.locator(".diff-line").last().scrollIntoViewIfNeeded();
  await expect(page.getByText("are hidden")).toBeInViewport();
  await inspect(page, "inbox-edit-spaces");
});

test("patches, several edits and a long rewrite show every change, or say what is left", async ({ laptop, signIn }) => {
  const lines = source(5000);
  const file_path = laptop.write("big.ts", lines);
  laptop.write("a.ts", source(40));
  const hunks = `@@\n ${lines[8]}\n-${lines[9]}\n+ten\n+more\n@@ ${lines[19]}\n-${lines[29]}\n+thirty`;
  const patch = (body: string) => ({ command: `*** Begin Patch\n${body}\n*** End Patch\n` });
  const codex = { agent: "codex" };
  void laptop.call("apply_patch", patch(`*** Update File: a.ts\n${hunks}\n*** Add File: b.ts\n+new\n*** Delete File: c.ts`), codex);
  void laptop.call("apply_patch", patch("*** Update File: odd.ts\n-a\n *** Delete File: smuggled.ts"), codex);
  const edits = [{ old_string: lines[6], new_string: "seven" }, { old_string: "compute", new_string: "get", replace_all: true }];
  void laptop.call("MultiEdit", { file_path: laptop.write("two.ts", source(9)), edits });
  void laptop.call("Edit", { file_path, old_string: lines.join("\n"), new_string: lines.join("\n").replaceAll("const", "let") });
  const page = await signIn("kim");
  await expect(page.locator(".requests a")).toHaveCount(4);

  await row(page, "Edit a.ts and 2 more").click();
  await expect(page.locator(".diff-head > :first-child")).toHaveText(["a.ts", "Add b.ts", "Delete c.ts"]);
  expect(await changes(page)).toEqual([`10 −${lines[9]}`, "10 +ten", "11 +more", `30 −${lines[29]}`, "31 +thirty", "1 +new"]);
  await expect(page.locator(".fields")).toContainText(file_path.replace("big.ts", "c.ts"));
  await inspect(page, "inbox-patch");

  await row(page, "Edit odd.ts").click();
  await expect(page.locator(".fields")).toContainText("Delete File: smuggled.ts");

  await row(page, "Edit two.ts").click();
  await expect(page.locator(".diff-note")).toHaveText(["Replaces every occurrence. Lines count from the start of this excerpt."]);
  expect(await changes(page)).toEqual([`7 −${lines[6]}`, "7 +seven", "1 −compute", "1 +get"]);

  await row(page, "Edit big.ts").click();
  await expect(page.getByText("9,500 more lines not shown, 9,500 changed")).toBeVisible();
  await button(page, "Show more").click();
  await expect(page.locator(".diff-line")).toHaveCount(1000);
});

test("the Verify page shows a call only if it has the hash in the proof", async ({ cluster, signIn, page: stranger }) => {
  const $earlier = [{ subject: "ada/1", status: "approved", result: "failed" }];
  const call = toolCall("pay", { payee: "ben", cents: 500, $earlier }, "bank");
  const roundId = await propose(cluster, call, ["ben"]);
  await cluster.act("ben", "agora.vote", { roundId, choice: "yes" });
  const page = await signIn("kim");
  await page.goto(`/#/decisions/agora/${roundId}`);
  await expect(verified(page)).toBeVisible();
  const download = async (label: string) => {
    const [file] = await Promise.all([page.waitForEvent("download"), button(page, label).click()]);
    return cluster.file(file.suggestedFilename(), readFileSync(await file.path()));
  };
  const [proof, callFile] = [await download("Download"), await download("Download the call")];
  const shown = (at: Page) => at.getByRole("heading", { name: "pay payee: ben" });

  await page.goto("/#/verify");
  await button(page, "Use the cluster that I am signed in to").click();
  await page.getByLabel("an export or a proof").setInputFiles(proof);
  await expect(shown(page)).toBeVisible();
  await expect(page.getByRole("region", { name: "Earlier decisions" })).toContainText("Approved; the call failed");
  await inspect(page, "verify-call");
  const other = { ...call, arguments: { payee: "cyd" } };
  await forge<{ proposal: { action: object } }>(page, "agora.get", (view) => (view.proposal.action = other));
  await page.getByLabel("an export or a proof").setInputFiles(proof);
  await expect(page.getByText("The proof has only its hash")).toBeVisible();

  await stranger.goto(`${cluster.url}/#/verify`);
  await stranger.getByLabel("genesis.json").setInputFiles(cluster.genesis);
  await stranger.getByLabel("an export or a proof").setInputFiles(proof);
  await stranger.getByLabel("drop the call").setInputFiles(cluster.file("other.json", JSON.stringify(other)));
  await expect(stranger.getByRole("alert")).toContainText("other.json is not what was decided");
  await stranger.getByLabel("drop the call").setInputFiles(callFile);
  await expect(shown(stranger)).toBeVisible();
});
