// Three people go from a goal to the dissolution in browsers, while the leader is killed.
// With SCREENSHOTS=DIR, this also saves a picture of each phase.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { button, expect, phone } from "./fixtures.js";
import { pressUntil, test, type Visitor } from "./visitors.js";

type People = [owner: Visitor, onPhone: Visitor, third: Visitor];

const root = join(import.meta.dirname, "../..");
const reference = [join(process.env.DELIBERD_VECTORS ?? root, ".."), join(root, "../shared")].map((dir) => join(dir, "coalition-reference/packs/world-tour")).find(existsSync);
const journeys = [
  { kind: "plain", pack: undefined, goal: "The three of us need a place, a budget and a shopping list for a picnic next week" },
  reference ? { kind: "pack", pack: reference, goal: "The three of us make a virtual world tour of our cities next week" }
    : { kind: "pack", pack: join(root, "examples/packs/on-call-handover"), goal: "The three of us hand over the on-call shift next week" },
];

test.use({ voters: 4 });
test.describe.configure({ timeout: 1_500_000 });

const allIn = async (people: Visitor[], phase: string) => (await Promise.all(people.map((one) => one.phase.textContent()))).every((shown) => shown === phase);

async function gather([ana, bo, cy]: People, goal: string, withPack: boolean, look: (name: string, ...at: Visitor[]) => Promise<void>) {
  await ana.draft(goal);
  if (withPack) {
    await button(ana.page, "Use this pack").click();
    await expect(ana.page.getByRole("combobox")).not.toHaveValue("No pack");
  }
  await look("draft", ana);
  await ana.enter("Start the room");
  const link = await ana.page.getByLabel("Link to the room").inputValue();
  await bo.page.goto(bo.node + new URL(link).pathname + new URL(link).hash);
  await expect(bo.page.getByText(goal)).toBeVisible();
  await look("join", bo);
  await bo.enter("Join the room");
  await expect(ana.card("Seats")).toContainText(bo.name);
  await look("gather", ana, bo);
  await cy.page.goto(`${cy.node}/#/rooms`);
  await cy.page.getByLabel("Code or link").fill((await ana.page.locator(".short-code").innerText()).toLowerCase());
  await button(cy.page, "Find the room").click();
  await cy.enter("Join the room");
  for (const { page } of [ana, bo, cy]) await button(page, "Sign").click();
}

/** A brief may have no question that takes text, so each canary also goes straight into its vault. */
async function plantCanaries(people: People) {
  for (const one of people) {
    const headers = { Authorization: `Bearer ${await one.token()}`, "Content-Type": "application/json" };
    const plant = async () => (await fetch(`${one.node}/v1/agent/vault`, { method: "POST", headers, body: JSON.stringify({ values: { canary: one.canary } }) })).status;
    await expect.poll(plant).toBe(200);
  }
}

/** Everybody accepts the first plan, and then their commitments. */
async function agree(people: People, seen?: () => Promise<void>) {
  const asked = async () => (await Promise.all(people.map(({ page }) => button(page, "I will do it").count()))).some(Boolean);
  await pressUntil(people, "Accept this plan", asked);
  await seen?.();
  await pressUntil(people, /^(Accept this plan|I will do it)$/, () => allIn(people, "Do"));
}

/** Every browser verifies the log and downloads it. The command line accepts the files, which hold no canary. */
async function checkLogs(people: People, cluster: Cluster) {
  const heads = new Set<string>();
  for (const { page } of people) {
    await button(page, "Verify the log").click();
    await expect(page.getByText("The log is verified")).toBeVisible();
    heads.add(await page.locator(".head-hash").innerText());
    const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download the log").click()]);
    const log = readFileSync(await download.path(), "utf8");
    expect(log).toContain("coalition.dissolve");
    expect(log).not.toContain("quokka");
    await cluster.cli("coalition", "verify", cluster.file("room.jsonl", log));
  }
  expect(heads.size).toBe(1);
}

async function checkTraffic(people: People) {
  for (const one of people) {
    expect(one.traffic, "the tap sees the feed").toContain("STATE_DELTA");
    const token = await one.token();
    expect(one.urls.filter((url) => url.split("#")[0]?.includes(token))).toEqual([]);
    for (const other of people.filter((someone) => someone !== one)) {
      expect([one.canary, token].filter((secret) => other.traffic.includes(secret)), `what ${other.name} got of ${one.name}`).toEqual([]);
    }
  }
}

for (const { kind, pack, goal } of journeys) {
  test(`three browsers take a ${kind} room from its goal to its end while the leader is killed`, async ({ cluster, visit }) => {
    if (pack) await cluster.cli("pack", "install", pack);
    const first = await cluster.leader();
    const [a, c] = cluster.nodes.filter((node) => node !== first);
    // Bo's page comes from the leader. Cy's name must stay text.
    const people: People = [await visit("Ana", a?.url), await visit("Bo", first.url, phone), await visit("Cy & 'co'", c?.url)];
    const [ana, bo, cy] = people;
    const look = async (name: string, ...at: Visitor[]) => {
      for (const { page } of at) await inspect(page, `room-${kind}-${name}`);
    };
    await gather(people, goal, pack !== undefined, look);

    for (const one of people) await expect(one.phase).toHaveText("Questions");
    await plantCanaries(people);
    await look("brief", bo);
    await ana.answerQuestions();
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await Promise.all([bo.answerQuestions(), cy.answerQuestions()]);

    for (const one of people) await expect(one.phase).toHaveText("Decide", { timeout: 180_000 });
    await expect(bo.card("In common").getByRole("listitem").first()).toBeVisible();
    const reloaded = ana.node === leader.url ? cy : ana;
    await reloaded.page.reload();
    await expect(button(reloaded.page, "Accept this plan").first()).toBeVisible();
    await look("decide", ana, bo);
    await agree(people, () => look("commit", ana));

    await expect(bo.card("Results").locator("dd-surface [data-component]").first()).toBeVisible();
    await bo.say("See you <b>there</b>");
    await expect(cy.page.getByRole("log").getByText("See you <b>there</b>")).toHaveCount(1);
    await cy.say("Come to 12 Harbour Street or call +1 415 555 0134");
    await expect(cy.page.getByText("This was not sent")).toBeVisible();
    await expect(cy.card("Held back")).toBeVisible();
    await button(bo.page, "Speak").click();
    await expect(bo.page.getByText("Voice needs a model")).toBeVisible();
    await look("live", ana, bo);

    await button(ana.page, "Report a change").click();
    await ana.page.getByLabel("What has changed?").fill("It will rain");
    await ana.card("Talk").getByRole("checkbox").first().check();
    await button(ana.page, "Report").click();
    await expect(bo.page.getByText("Ana reported a change")).toBeVisible();
    await expect(ana.phase).toHaveText("Decide", { timeout: 180_000 });
    await look("change", ana);
    await agree(people);
    await ana.unfold("End the room");
    await pressUntil(people, "Mark done", async () => !(await ana.page.getByText(/needs? (is|are) not done/).isVisible()));

    await button(ana.page, "End as completed").click();
    for (const one of people) await expect(one.phase).toHaveText("Ended");
    await checkLogs(people, cluster);
    await look("ended", ana, bo);
    await checkTraffic(people);
    expect(ana.traffic + bo.traffic).not.toContain("Harbour Street");
  });
}
