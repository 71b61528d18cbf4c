import { createHash } from "node:crypto";
import { inspect } from "./accessibility.js";
import { allDone, argue, open } from "./decisions.js";
import { button, expect, standing, test, verified } from "./fixtures.js";

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");

test("a quotation and a measurement overrule the head count, and a person reports the outcome", async ({ cluster, signIn }) => {
  const document = { name: "change.diff", sha256: sha256("retries = 0") };
  const round = await open(cluster, "Is it safe?", ["ada", "ben", "kim"], {
    method: "merit", documents: [document], checker: "lee", evaluators: ["cyd"], domain: "ops.deploy",
  });
  const yes = await argue(cluster, "ada", "position", { round, answer: "yes", final: true });
  await argue(cluster, "ben", "support", { round, target: yes, final: true });
  const [kim, lee] = [await signIn("kim"), await signIn("lee")];
  await button(kim, "Propose another answer").click();
  await kim.getByRole("textbox", { name: "Your answer", exact: true }).fill("no");
  await expect(kim.getByLabel("Your evidence is")).toBeHidden();
  await kim.getByLabel("Quotation (optional)").fill("retries = 9");
  await button(kim, "Send answer").click();
  await expect(kim.getByText("Unchecked Quotation from change.diff: “retries = 9”")).toBeVisible();
  await expect(lee.getByText(`deliberd round check ${round} FILE...`)).toBeVisible();

  const view = await cluster.query<{ arguments: { id: string; author: string }[] }>("deliberatic.get", { round });
  const no = view.arguments.find((a) => a.author === "kim")?.id;
  const check = (item: number, quote: string, found: boolean) =>
    argue(cluster, "lee", "check", { round, findings: [{ argument: no, item, found, sha256: sha256(document.sha256 + quote) }] });
  await check(0, "retries = 9", false);
  await expect(kim.getByText("False, says lee")).toBeVisible();
  await expect(kim.getByText("for false quotations: kim.")).toBeVisible();

  await button(kim, "Add evidence").click();
  await kim.getByLabel("Quotation").fill("retries = 0");
  await button(kim, "Send evidence").click();
  await expect(kim.getByText("“retries = 0”")).toBeVisible();
  await check(1, "retries = 0", true);
  await argue(cluster, "cyd", "measure", { round, answer: "no", text: "TestRetry fails" });
  await expect(kim.getByText("Checked by lee")).toBeVisible();
  await expect(kim.getByRole("row", { name: "cyd TestRetry fails Supports “no”" })).toBeVisible();
  await allDone(cluster, round, ["kim"]);
  await Promise.all(["ada", "ben"].map((who) => argue(cluster, who, "confirm", { round, winner: no, accept: true })));
  await expect(standing(kim)).toHaveText("The answer is “no”.");
  await expect(kim.getByText("A plain vote would give “yes”, but “no” weighs more.")).toBeVisible();

  await lee.goto("/");
  await lee.getByRole("radio", { name: "no by kim" }).check();
  await inspect(lee, "merit-outcome");
  await button(lee, "Report outcome").click();
  await expect.poll(() => cluster.query("deliberatic.explain", { round })).toMatchObject({ balance_milli: 4005 });
  await expect(kim.getByText("This answer proved right")).toBeVisible();
  await expect(verified(kim)).toBeVisible();

  await kim.goto(`/#/decisions/deliberatic/${await open(cluster, "And now?", ["ada", "ben", "kim"], { method: "merit" })}`);
  await expect(kim.getByText(/unequal weights: .* for kim/)).toBeVisible();
});

test("a debate opens without merit where the constitution forbids it", async ({ cluster, signIn }) => {
  await cluster.cli("constitution", "ratify", cluster.file("rules.yaml", "name: Port\nversion: 1\ninfluence: one-vote\n"));
  const page = await signIn("kim");
  await page.goto("/#/decisions/new");
  await page.getByRole("radio", { name: "Debate" }).check();
  await page.getByLabel("Question").fill("Which pump?");
  for (const name of ["ada", "ben", "kim"]) await page.getByRole("checkbox", { name }).check();
  await button(page, "Open decision").click();
  await expect(page.getByLabel("Your evidence is")).toBeVisible();
});
