import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { inspect } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { propose, toolCall } from "./decisions.js";
import { button, expect, phone, test } from "./fixtures.js";

const hour = 3_600_000;
const formula = '=HYPERLINK("x"),<b>';

/** A laptop that sends its rows as the hook does. */
class Laptop {
  private next = 1;
  private previous: string | undefined;

  constructor(
    private cluster: Cluster,
    readonly id: string,
  ) {}

  static async of(cluster: Cluster, owner: string) {
    const id = `${owner}-laptop`;
    await cluster.cli("agent", "new", id);
    await cluster.cli("agent", "register", id, "--owner", owner);
    return new Laptop(cluster, id);
  }

  async report(rows: object[], skipped = 0) {
    const first = this.next + skipped;
    const whole = rows.map((row, i) => ({
      time_ms: Date.now() - (rows.length - i) * 1000,
      call: `01MB2DQ${String(first + i).padStart(19, "0")}`,
      agent: "claude-code",
      server: "coding-agents",
      tool: "shell",
      result: "deferred",
      ...row,
    }));
    const batch = { source: "audit", first, previous: this.previous, policy: { sha256: "0".repeat(64) }, rows: whole };
    const receipt = (await this.cluster.act(this.id, "gate.log", JSON.parse(JSON.stringify(batch)) as object)).result;
    ({ next: this.next, previous: this.previous } = receipt as unknown as { next: number; previous: string });
  }
}

const times = (n: number, row: object) => Array.from({ length: n }, () => row);

async function populate(cluster: Cluster) {
  const [kim, lee] = [await Laptop.of(cluster, "kim"), await Laptop.of(cluster, "lee")];
  const shop = { run: "run-1", project: "shop" };
  const push = toolCall("shell", { agent: "claude-code", command: "git push origin main" }, "coding-agents");
  const subject = await propose(cluster, push, ["lee"], { quorum: undefined, approvals: 1, held: { ...shop, agent: "claude-code" } }, kim.id);
  await cluster.act("lee", "agora.vote", { roundId: subject, choice: "yes" });
  await kim.report([
    { ...shop, run: "run-0", program: "make", time_ms: Date.now() - 30 * hour },
    ...times(5, { ...shop, program: "npm test" }),
    { ...shop, program: "rm", result: "denied", rule: "no deleting" },
    { ...shop, program: "git push", result: "approved", rule: "pushes", subject },
    { ...shop, program: "npm publish", result: "approved", subject },
  ]);
  await lee.report([{ run: "run-1", project: formula, program: "cargo build" }]);
  await lee.report([{ run: "run-1", project: formula, program: "cargo test" }], 3);
  return { kim, subject };
}

const run = (page: Page, project: string) => page.locator(".timeline", { has: page.getByRole("heading", { name: project }) });
const happening = (page: Page, title: string) => page.locator(".happening", { hasText: title });

async function choose(page: Page, name: string, value: string) {
  await page.getByLabel(name, { exact: true }).fill(value);
  await page.keyboard.press("Enter");
}

test("each run has a timeline, in which only the cluster's own items look approved", async ({ cluster, signIn }) => {
  const { subject } = await populate(cluster);
  const page = await signIn("ops");
  await page.getByRole("link", { name: "Activity" }).click();

  await expect(run(page, "shop")).toHaveCount(2);
  await expect(run(page, formula)).toContainText("lee · lee-laptop · claude-code");
  await expect(happening(page, "git push")).toHaveText(/git push origin main.*by lee · rule pushes\s+Approved/s);
  await expect(happening(page, "npm publish")).toContainText("Reported: approved");
  await expect(happening(page, "3 calls of lee-laptop are missing")).toContainText("Gap");
  await expect(happening(page, "make")).toContainText("reported");
  await expect(happening(page, "npm test").first()).toBeHidden();
  await page.getByText("5 calls that the policy let pass").click();
  await expect(happening(page, "npm test").first()).toBeVisible();
  await inspect(page, "activity");

  await choose(page, "Person", "lee");
  await expect(run(page, "shop")).toHaveCount(0);
  await expect(run(page, formula)).toBeVisible();
  await choose(page, "Person", "");
  await choose(page, "Project", "shop");
  await page.getByLabel("Result").selectOption("denied");
  await expect(page.locator(".happening")).toHaveText([/rm\s+rule no deleting\s+Denied/]);
  await page.reload();
  await expect(page.locator(".happening")).toHaveCount(1);

  await page.getByRole("link", { name: "Whole run" }).click();
  await expect(happening(page, "npm test")).toHaveCount(5);
  await page.getByRole("link", { name: "git push origin main" }).click();
  await expect(page).toHaveURL(`/#/decisions/agora/${subject}`);
});

test("a filter keeps its change when another changes before the page is drawn again", async ({ cluster, signIn }) => {
  await populate(cluster);
  const page = await signIn("ops");
  await page.goto("/#/activity?owner=lee");
  await expect(run(page, formula)).toBeVisible();

  await page.getByRole("search").evaluate((filters) => {
    for (const [label, value] of Object.entries({ Person: "", Project: "shop", Result: "denied" })) {
      const control = filters.querySelector(`[aria-label=${label}]`) as HTMLInputElement;
      control.value = value;
      control.dispatchEvent(new Event("change"));
    }
  });
  await expect(page).toHaveURL("/#/activity?days=7&project=shop&result=denied");
  await expect(page.locator(".happening")).toHaveText([/rm\s+rule no deleting\s+Denied/]);
});

test("a person sees only their own laptop, also on a phone, and can read back through long runs", async ({ cluster, signIn }) => {
  const { kim } = await populate(cluster);
  const page = await signIn("kim", phone);
  await page.goto("/#/activity");
  await expect(run(page, "shop")).toHaveCount(2);
  await expect(page.getByText("cargo")).toHaveCount(0);
  await inspect(page, "activity");

  await kim.report(times(200, { run: "run-2", project: "docs", program: "ls" }));
  await button(page, "Refresh").click();
  await expect(page.getByText("200 calls that the policy let pass")).toBeVisible();
  await button(page, "Show older").click();
  await expect(run(page, "shop")).toHaveCount(2);
  await expect(page.getByText("Nothing older matches.")).toBeVisible();
});

test("both files of an export verify offline, and no cell is a formula", async ({ cluster, signIn }) => {
  const { kim } = await populate(cluster);
  for (let i = 0; i < 6; i++) await kim.report(times(190, { run: "run-2", project: "docs", program: "ls" }));
  const page = await signIn("ops");
  await page.goto("/#/activity");
  await button(page, "Export").click();
  const save = async (label: string, name: string) => {
    const [download] = await Promise.all([page.waitForEvent("download"), button(page, label).click()]);
    return cluster.file(name, readFileSync(await download.path()));
  };
  const [jsonl, csv] = [await save("JSON lines with proofs", "week.jsonl"), await save("CSV", "week.csv")];

  await cluster.cli("activity", "verify", jsonl, "--trust", cluster.genesis);
  await cluster.cli("activity", "verify", csv, "--proofs", jsonl, "--trust", cluster.genesis);
  expect(readFileSync(csv, "utf8").slice(0, 6)).toBe("\ufefftime,");
  expect(readFileSync(csv, "utf8").match(/,docs,/g)).toHaveLength(6 * 190);
  expect(readFileSync(csv, "utf8")).toContain(`,"'=HYPERLINK(""x""),<b>",`);
});
