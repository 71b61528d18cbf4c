// Three people go from a goal to the dissolution in browsers, while the leader is killed.
// With SCREENSHOTS=DIR, this also saves a picture of each step.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, pressUntil, test, type Visitor } from "./visitors.js";

type People = [owner: Visitor, onPhone: Visitor, third: Visitor];

const root = join(import.meta.dirname, "../..");
const reference = [join(process.env.DELIBERD_VECTORS ?? root, ".."), join(root, "../shared")].map((dir) => join(dir, "coalition-reference/packs/world-tour")).find(existsSync);
const journeys = [
  { kind: "plain", pack: undefined, goal: `Picnic on ${dayIn(9).english} at 1pm for the three of us. We need a place, a budget and a shopping list.` },
  reference ? { kind: "pack", pack: reference, goal: `The three of us make a virtual world tour of our cities on ${dayIn(9).english} at 1pm` }
    : { kind: "pack", pack: join(root, "examples/packs/on-call-handover"), goal: `The three of us hand over the on-call shift on ${dayIn(9).english} at 1pm` },
];

test.use({ voters: 4 });
test.describe.configure({ timeout: 1_500_000 });

async function gather([ana, bo, cy]: People, goal: string, withPack: boolean, look: (name: string, ...at: Visitor[]) => Promise<void>) {
  await ana.draft(goal);
  if (withPack) {
    await button(ana.page, "Use this template").click();
    await expect(ana.field("Template")).not.toHaveValue("No template");
  }
  await look("draft", ana);
  await ana.enter("Start the room");
  const link = await ana.page.getByLabel("Link to the room").inputValue();
  await bo.page.goto(bo.node + new URL(link).pathname + new URL(link).hash);
  await expect(bo.page.getByText(goal).first()).toBeVisible();
  await look("join", bo);
  await bo.enter("Join the room");
  await expect(ana.card("People")).toContainText(bo.name);
  await look("gather", ana, bo);
  await cy.page.goto(`${cy.node}/#/rooms`);
  await cy.page.getByLabel("Code or link").fill((await ana.page.locator(".short-code").innerText()).toLowerCase());
  await button(cy.page, "Find the room").click();
  await cy.enter("Join the room");
}

/** A brief may have no question that takes text, so each canary also goes straight into its vault. */
async function plantCanaries(people: People) {
  for (const one of people) {
    const headers = { Authorization: `Bearer ${await one.token()}`, "Content-Type": "application/json" };
    const plant = async () => (await fetch(`${one.node}/v1/agent/vault`, { method: "POST", headers, body: JSON.stringify({ values: { canary: one.canary } }) })).status;
    await expect.poll(plant).toBe(200);
  }
}

/** A pack's jobs appear only once all have answered, so people take them from the plan. */
async function takeTurns(people: People) {
  const [ana] = people;
  await expect(ana.status).toContainText("Nobody has taken a job yet", { timeout: 180_000 });
  const titles = ana.card("The plan").locator(".job-list .job");
  for (let i = 0; i < Math.max(people.length, await titles.count()); i++) {
    await people[i % people.length]?.take(await titles.nth(i).innerText());
  }
}

/** Every browser verifies the log and downloads it. The command line accepts the files, which hold no canary. */
async function checkLogs(people: People, cluster: Cluster) {
  const heads = new Set<string>();
  for (const one of people) {
    const { page } = one;
    await one.unfold("What is kept");
    const log = await one.download("Download the log");
    await button(page, "Verify the log").click();
    await expect(page.getByText("The log is verified")).toBeVisible();
    heads.add(await page.locator(".head-hash").innerText());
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

    await plantCanaries(people);
    await ana.answer();
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await Promise.all([bo.answer(), cy.answer()]);
    await takeTurns(people);

    for (const { page } of people) await expect(button(page, "I agree").first()).toBeVisible({ timeout: 180_000 });
    if (pack) await expect(bo.card("In common")).toBeVisible();
    const reloaded = ana.node === leader.url ? cy : ana;
    await reloaded.page.reload();
    await expect(button(reloaded.page, "I agree").first()).toBeVisible();
    await look("decide", ana, bo);
    await agree(people);

    await bo.say("See you <b>there</b>");
    await expect(cy.page.getByRole("log").getByText("See you <b>there</b>")).toHaveCount(1);
    await cy.say("Come to 12 Harbour Street or call +1 415 555 0134");
    // A pack's own policy may forbid contact details altogether.
    await expect(cy.page.getByText(pack ? "was not sent" : "Share this with everybody in the room?")).toBeVisible();
    await expect(button(bo.page, /Speak|Photo/)).toHaveCount(0);
    await bo.field("Note for the others").first().fill("By the <i>lake</i>");
    await button(bo.page, "Mark done").first().click();
    await expect(ana.card("The plan")).toContainText(/Done.*By the <i>lake<\/i>/s);
    await look("live", ana, bo);
    await pressUntil(people, "Mark done", () => ana.page.getByText("Every job is done").isVisible());

    await ana.unfold("End the room");
    await button(ana.page, "End as finished").click();
    for (const one of people) await expect(one.card("This room has ended")).toBeVisible();
    expect((await cy.calendarEntry()).description).toContain("Bo (done)\n  By the <i>lake</i>");
    await checkLogs(people, cluster);
    await look("ended", ana, bo);
    await checkTraffic(people);
    expect(ana.traffic + bo.traffic).not.toContain("Harbour Street");
  });
}
