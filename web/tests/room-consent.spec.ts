// Agreeing to a plan, changing it, and the guard against a stray press.
import type { FeedState, Room } from "../src/room/types.js";
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test, type Visitor } from "./visitors.js";

/** Plays a node whose feed has the room as it was last sent in full, with changes. The page reads it again whenever it ends. */
async function stubFeed(one: Visitor) {
  const state = (JSON.parse([...one.traffic.matchAll(/^data: (\{"type":"STATE_SNAPSHOT".*)\n\n/gm)].at(-1)?.[1] ?? "") as { snapshot: FeedState & { room: Room } }).snapshot;
  const frames: object[] = [{ type: "STATE_SNAPSHOT", snapshot: state }];
  await one.page.route("**/v1/feed?*", (route) => route.fulfill({ contentType: "text/event-stream", body: frames.map((frame) => `data: ${JSON.stringify(frame)}\n\n`).join("") }));
  return { room: state.room, frames };
}

test("people turn an auction down, take over, give back and add jobs, and each signature takes a tap", async ({ visit }) => {
  const [ana, bo] = await Promise.all([visit("Ana", undefined, phone), visit("Bo", undefined, phone)]);
  await ana.draft(`Brunch on ${dayIn(6).english} at 11am for the two of us. We need bread, eggs and juice.`);
  const people = await ana.gather([bo]);
  await ana.answer({ juice: "I'll do it" });
  expect(bo.urls.filter((url) => /\/(answers?|agree)$/.test(url))).toEqual([]);
  // A program answers for Bo, without the page's mark, so the auction gives him the rest.
  await bo.page.request.post(`${bo.node}/v1/room/answer`, {
    data: { times: { s1: "yes" }, charter: 1 },
    headers: { Authorization: `Bearer ${await bo.token()}` },
    failOnStatusCode: true,
  });
  const holders = ana.card("The plan").locator(".holder");

  await test.step("a plan that was turned down returns only on request", async () => {
    await expect(holders).toHaveText([/Bo/, /Bo/, /Ana/]);
    await button(ana.page, "Change something").click();
    await inspect(ana.page, "room-what-is-wrong");
    await button(ana.page, "Split the jobs another way").click();
    await expect(button(ana.page, /^Look again/)).toBeVisible();
    await expect(ana.status).toContainText("no plan that everybody accepts");
    await button(ana.page, /^Look again/).click();
    await expect(holders).toHaveText([/Bo/, /Bo/, /Ana/]);
  });

  await test.step("one tap agrees to all parts of the plan, and confirms all jobs", async () => {
    await button(ana.page, "I agree").click();
    await expect(bo.status).toHaveText("Waiting for Bo to agree.");
    await expect(bo.card("The plan")).toContainText("count on you for: bread, eggs");
    await button(bo.page, "I agree").click();
    await expect(ana.status).toHaveText("The plan is agreed.");
  });

  await test.step("jobs move", async () => {
    await bo.note("eggs", "Ordered at Lindner");
    await bo.note("bread", "Wrong shop");
    await bo.note("bread", "");
    await ana.changeJob("bread", "Take over");
    await expect(bo.card("The plan")).toContainText("Ana asks to take over “bread”.");
    await inspect(bo.page, "room-take-over");
    await button(bo.page, "Keep it as it was").click();
    await expect(holders).toHaveText([/Bo/, /Bo/, /Ana/]);
    await expect(button(bo.page, "Keep it as it was")).toHaveCount(0);
    await expect(ana.job("bread").getByRole("button")).toHaveText(["Change"]);
    await agree(people, /bread: Bo\n.*juice: Ana$/is);
    await ana.changeJob("eggs", "Take over");
    await expect(holders).toHaveText([/Bo/, /Ana/, /Ana/]);
    await agree(people, /bread: Bo\n- eggs: Ana\n- juice: Ana$/i);
    await expect(ana.job("eggs")).toContainText("Bo wrote earlier: Ordered at Lindner");
    await ana.note("eggs", "Picked up");
    await expect(ana.card("The plan")).not.toContainText("wrote earlier");
    await bo.changeJob("bread", "Give it back");
    await expect(ana.status).toContainText("not every job has somebody");
    await expect(ana.job("bread")).not.toContainText("Wrong shop");
    await inspect(ana.page, "room-open-job");
    await ana.take("bread");
    await ana.change("Add a job");
    await ana.fill({ "What needs doing": "Coffee" });
    await button(ana.page, "Add the job").click();
    await agree(people, /bread: Ana\n.*Coffee: nobody yet$/is);
  });

  await test.step("the summary is copied without the clipboard API, which needs HTTPS", async () => {
    await ana.page.evaluate(() => Reflect.deleteProperty(Navigator.prototype, "clipboard"));
    await button(ana.page, "Copy for a chat").click();
    const note = ana.field("Note for the others").first();
    await note.press("ControlOrMeta+V");
    await expect(note).toHaveValue(await ana.summary.inputValue());
  });
});

test("a request that appears or changes takes no press at first, a tension takes a choice, and a pack's component is shown", async ({ visit }) => {
  const ana = await visit("Ana", undefined, phone);
  const { page } = ana;
  await ana.draft("The two of us need a van and a budget tomorrow at 5pm");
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
  room.pack = "pager";
  const components = [{ id: "root", component: "PagerStatus", title: "Tonight", holder: "Kim", next: { path: "/next" }, notes: ["note"] }, { id: "note", component: "Text", text: "Disk alerts are muted." }];
  frames.push({ type: "ACTIVITY_SNAPSHOT", messageId: "s", activityType: "a2ui-surface", content: { messages: [
    { version: "v0.9", createSurface: { surfaceId: "s", catalogId: "coalitionkit/v0_9" } }, { version: "v0.9", updateComponents: { surfaceId: "s", components } },
    { version: "v0.9", updateDataModel: { surfaceId: "s", value: { next: [{ name: "Lee", status: "away" }] } } },
  ] } });
  await page.clock.install();
  await page.reload();

  await ana.unfold("Behind the scenes");
  await ana.unfold("The template's overview");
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
  Object.assign(room.overview.people[0] ?? {}, { awaited: "", coming: "no" });
  await expect.poll(() => flashed.jsonValue()).toEqual(["Not coming"]);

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
