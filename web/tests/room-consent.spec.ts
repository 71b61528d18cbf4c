// Choosing among several plans, declining, and the guard against a stray press.
import type { FeedState, Room } from "../src/room/types.js";
import { inspect } from "./accessibility.js";
import { button, expect, phone } from "./fixtures.js";
import { pressUntil, test, type Visitor } from "./visitors.js";

async function answer(one: Visitor, hours: string, job?: RegExp) {
  const form = (has: string) => one.page.locator("form.question", { hasText: has });
  const finish = async (has: string, name: string) => {
    await form(has).getByRole("button", { name }).click();
    await expect(form(has)).toHaveCount(0);
  };
  await finish("these times", "Skip");
  await form("most time").getByRole("spinbutton").fill(hours);
  await finish("most time", "Save");
  if (job) await form("rather do").getByRole("radio", { name: job }).check();
  await finish("rather do", job ? "Save" : "Skip");
}

const plan = ({ page }: Visitor, name: string) => page.getByRole("listitem", { name });
const accept = (one: Visitor, name: string) => plan(one, name).getByRole("button", { name: "Accept this plan" }).click();

/** Plays a node whose feed has the room as it was last sent in full, with changes. The page reads it again whenever it ends. */
async function stubFeed(one: Visitor) {
  const state = (JSON.parse([...one.traffic.matchAll(/^data: (\{"type":"STATE_SNAPSHOT".*)\n\n/gm)].at(-1)?.[1] ?? "") as { snapshot: FeedState & { room: Room } }).snapshot;
  const frames: object[] = [{ type: "STATE_SNAPSHOT", snapshot: state }];
  await one.page.route("**/v1/feed?*", (route) => route.fulfill({ contentType: "text/event-stream", body: frames.map((frame) => `data: ${JSON.stringify(frame)}\n\n`).join("") }));
  return { room: state.room, frames };
}

test("people compare plans, decline them, choose the second, and decline a commitment", async ({ visit }) => {
  const people = [await visit("Ana"), await visit("Bo", undefined, phone), await visit("Cy")];
  const [ana, bo, cy] = people as [Visitor, Visitor, Visitor];
  await ana.draft("The three of us need a budget, an invitation, a shopping list and a schedule");
  await ana.enter("Start the room");
  for (const guest of [bo, cy]) {
    await guest.page.goto(await ana.page.getByLabel("Link to the room").inputValue());
    await guest.enter("Join the room");
  }
  await Promise.all(people.map(({ page }) => button(page, "Sign").click()));
  // No two offers for a need tie for the least. Bo writes the invitation fastest, but Ana would rather do it.
  await Promise.all([answer(ana, "4", /invitation/), answer(bo, "1", /budget/), answer(cy, "4")]);

  await test.step("each sees their own part, and the totals", async () => {
    await expect(plan(ana, "Plan A").getByRole("definition")).toHaveText(["0 min least", "2 h 33 min least", "1 h 33 min", "8 points"]);
    await expect(plan(ana, "Plan B").getByRole("definition")).toHaveText(["1 h 7 min", "2 h 40 min", "1 h 7 min least", "6 points least"]);
    await expect(plan(ana, "Plan A").getByRole("listitem")).toHaveCount(0);
    await expect(plan(ana, "Plan B").getByRole("listitem")).toHaveText([/invitation/]);
    await expect(plan(bo, "Plan B").getByRole("listitem")).toHaveText([/budget/]);
    await accept(ana, "Plan B");
    await expect(plan(ana, "Plan B")).toContainText("You accepted");
    await expect(plan(bo, "Plan B")).toContainText("Accepted by Ana");
    await inspect(bo.page, "room-plans");
  });

  await test.step("after a refusal of all, the host plans again", async () => {
    await button(cy.page, "None of these").click();
    for (const one of people) await expect(plan(one, "Plan B")).toContainText("Nobody has accepted it");
    await expect(cy.page.getByRole("alert")).toHaveCount(0);
  });

  await test.step("the plan that all accept is chosen", async () => {
    await accept(bo, "Plan A");
    await expect(plan(bo, "Plan A")).toContainText("You accepted");
    await Promise.all(people.map((one) => accept(one, "Plan B")));
    await expect(ana.card("Will you take this on?")).toContainText(/an invitation.*You offered 1 h 7 min/);
    await ana.unfold("Plans");
    await expect(plan(ana, "Plan B")).toContainText("Chosen");
  });

  await test.step("a job that is declined goes to another seat", async () => {
    await button(ana.page, "Decline").click();
    await pressUntil(people, /^(Accept this plan|I will do it)$/, async () => (await ana.phase.textContent()) === "Do");
    await expect(ana.card("Needs").getByRole("listitem").filter({ hasText: "invitation" })).toContainText(/With (Bo|Cy)/);
  });
});

test("a request that appears or changes takes no press at first, a tension takes a choice, and a pack's component is shown", async ({ visit }) => {
  const ana = await visit("Ana", undefined, phone);
  const { page } = ana;
  await ana.draft("The two of us need a van and a budget");
  await ana.enter("Start the room");
  await expect.poll(() => ana.traffic).toMatch(/STATE_SNAPSHOT.*\n\n/);
  const { room, frames } = await stubFeed(ana);
  const answers: unknown[] = [];
  await page.route("**/v1/agent/answers", (route) => {
    answers.push(route.request().postDataJSON());
    return route.fulfill({ json: {} });
  });
  const tension = (revision: number) => ({
    interrupt_id: `tension_option:T:${revision}:p1`, kind: "tension_option", subject: "T", message: `Which option do you choose in round ${revision}?`,
    options: [{ id: "early", label: "Start at 17:00, although the van is not free until 17:30" }, { id: "late", label: "Start at 19:00" }],
  });
  room.mine.asks = [tension(1)];
  const components = [{ id: "root", component: "PagerStatus", title: "Tonight", holder: "Kim", next: { path: "/next" }, notes: ["note"] }, { id: "note", component: "Text", text: "Disk alerts are muted." }];
  frames.push({ type: "ACTIVITY_SNAPSHOT", messageId: "s", activityType: "a2ui-surface", content: { messages: [
    { version: "v0.9", createSurface: { surfaceId: "s", catalogId: "coalitionkit/v0_9" } }, { version: "v0.9", updateComponents: { surfaceId: "s", components } },
    { version: "v0.9", updateDataModel: { surfaceId: "s", value: { next: [{ name: "Lee", status: "away" }] } } },
  ] } });
  await page.clock.install();
  await page.reload();

  await ana.unfold("Overview from the host");
  const pager = page.getByRole("group", { name: "Tonight" });
  await expect(pager.getByRole("listitem")).toHaveText(/Lee\s*Away/);
  await expect(pager).toContainText(/Disk alerts are muted\.\s*Holder\s*Kim/);
  const late = button(page, "Start at 19:00");
  await late.click();
  await expect.poll(() => answers).toEqual([{ interrupt_id: "tension_option:T:1:p1", consent: true, choice: "late" }]);
  await expect(late).toBeEnabled();
  await inspect(page, "room-tension");

  // Only the field that changes flashes.
  const flashed = await page.evaluateHandle(() => {
    const texts: string[] = [];
    Element.prototype.animate = function () {
      queueMicrotask(() => texts.push(this.textContent));
      return new Animation();
    };
    return texts;
  });
  Object.assign(room.seats[0] ?? {}, { state: "left" });
  await expect.poll(() => flashed.jsonValue()).toEqual(["Left"]);

  // With the page's timers stopped, the next revision never settles. Showing the tab makes the page read its feed.
  await late.focus();
  await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 3_600_000);
  room.mine.asks = [tension(2)];
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await expect(page.getByText("in round 2")).toBeVisible();
  await expect(late).toBeDisabled();
  await page.clock.resume();
  await expect(late).toBeEnabled();
  await page.keyboard.press("Enter");
  await button(page, "Decline").click();
  await expect.poll(() => answers.slice(1)).toEqual([{ interrupt_id: "tension_option:T:2:p1", consent: false }]);
});
