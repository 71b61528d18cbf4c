import type { Cluster } from "./cluster.js";
import { agents, clearRound, open, propose, toolCall } from "./decisions.js";
import { button, expect, test } from "./fixtures.js";

/** The extended form has 10,000 rounds, and also measures the page's longest task. */
const extended = Boolean(process.env.DELIBERD_LONG);
const total = extended ? 10_000 : 500;

async function openRounds(cluster: Cluster) {
  await cluster.act("ops", "registry.quota", { principal: "ada", quota: { actions_per_hour: 100_000, bytes_per_hour: 1 << 28, open: 2 * total } });
  await propose(cluster, { title: "The oldest" }, ["ben"]);
  await open(cluster, "The needle", agents);
  let next = 0;
  await Promise.all(Array.from({ length: 32 }, async () => {
    while (next < total) await open(cluster, `Round ${next++}`, agents);
  }));
  await propose(cluster, { title: "The newest" }, ["ben"]);
}

test(`${total} rounds list without a stall, because a page reads and draws only what it shows`, async ({ cluster, signIn }) => {
  await openRounds(cluster);
  const page = await signIn("kim");
  const titles = page.locator("tbody a");
  const limits: number[] = [];
  page.on("request", (request) => {
    const { method, params } = (request.postDataJSON() ?? {}) as { method?: string; params: { limit: number } };
    if (method === "deliberatic.list") limits.push(params.limit);
  });
  const longest = await page.evaluateHandle(() => {
    const task = { ms: 0 };
    new PerformanceObserver((tasks) => (task.ms = Math.max(task.ms, ...tasks.getEntries().map((entry) => entry.duration)))).observe({ type: "longtask" });
    return task;
  });

  await page.getByRole("link", { name: "Decisions" }).click();
  await expect(page.getByText("Decisions 1 to 50", { exact: true })).toBeVisible();
  await expect(titles.first()).toHaveText("The newest");
  expect(limits).toEqual([100]);

  const seen = await page.locator("tbody a").evaluateAll((links) => links.map((link) => link.getAttribute("href")));
  for (let first = 51; first <= total + 3; first += 50) {
    await button(page, "Older").click();
    await expect(page.getByText(new RegExp(`^Decisions ${first.toLocaleString("en")} to [\\d,]+$`))).toBeVisible();
    seen.push(...(await titles.evaluateAll((links) => links.map((link) => link.getAttribute("href")))));
  }
  await expect(titles.last()).toHaveText("The oldest");
  await expect(button(page, "Older")).toBeDisabled();
  expect([seen.length, new Set(seen).size]).toEqual([total + 3, total + 3]);

  await page.keyboard.press("/");
  await page.keyboard.type("NEEDLE");
  await expect(titles).toHaveText(["The needle"]);

  if (extended) {
    const { ms } = await longest.jsonValue();
    console.log(`longest task: ${ms || "under 50"} ms`);
    expect(ms).toBeLessThan(1000);
  }
});

test("the list finds a tool call, follows its outcome, and adds new decisions only on request", async ({ cluster, signIn }) => {
  const roundId = await propose(cluster, toolCall("move_file", { source: "/srv/a" }), ["ben"]);
  await open(cluster, "Which pump?", agents);
  const page = await signIn("kim");
  await page.getByRole("link", { name: "Decisions" }).click();
  await expect(page.locator("tbody a")).toHaveText(["Which pump?", "move_file source: /srv/a"]);

  await open(cluster, "Which valve?", agents);
  await cluster.act("ben", "agora.vote", { roundId, choice: "yes" });
  await expect(page.locator("tbody .badge")).toHaveText(["Arguing", "Approved", "No report"]);
  await button(page, "Show 1 new").click();
  await expect(page.locator("tbody tr")).toHaveCount(3);
  await page.getByLabel("State").selectOption("Ended");
  await expect(page.locator("tbody a")).toHaveText(["move_file source: /srv/a"]);
  await page.getByLabel("State").selectOption("Open");
  await expect(page.locator("tbody a")).toHaveText(["Which valve?", "Which pump?"]);
  await page.getByLabel("Search").fill("/SRV/a");
  await expect(page.getByText("No decision matches")).toBeVisible();
  await page.getByLabel("State").selectOption("Ended");
  await expect(page.locator("tbody a")).toHaveText(["move_file source: /srv/a"]);
});

test("a debate is found by its answer, and the address keeps the search and the filters", async ({ cluster, signIn }) => {
  await clearRound(cluster, "Which one?");
  await open(cluster, "Which valve?", agents);
  const page = await signIn("kim");
  await page.getByRole("link", { name: "Decisions" }).click();
  await page.getByLabel("Kind").selectOption("Debate");
  await page.getByLabel("Search").fill("PUMP a");
  await expect(page).toHaveURL(/#\/decisions\?search=PUMP\+a&kind=deliberatic$/);
  await page.reload();
  await expect(page.locator("tbody tr")).toHaveText([/Decided\s+Which one\? Answer: “pump A”/]);
  await expect(page.getByLabel("Kind")).toHaveValue("deliberatic");
  await page.getByRole("link", { name: "Which one?" }).click();
  await expect(page).toHaveTitle("Which one? · deliberd");
  await page.goBack();
  await expect(page.getByLabel("Search")).toHaveValue("PUMP a");
  await page.getByRole("link", { name: "Decisions" }).click();
  await expect(page.locator("tbody tr")).toHaveCount(2);
  await expect(page).toHaveTitle("Decisions · deliberd");
});
