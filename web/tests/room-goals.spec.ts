// Goals as people type them lead to a plan with the right day, people and jobs, without a model.
import type { Joined } from "../src/room/types.js";
import { inspect } from "./accessibility.js";
import { dayIn, middayZone } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { test, type Visitor } from "./visitors.js";

interface Case {
  kind: string;
  goal: string;
  /** The fields that the goal leaves open, by label, and what the owner types. Every other field must have been read. */
  asked?: Record<string, string>;
  when: RegExp;
  people: number;
  jobs: string[];
}

function cases(zone: string): Case[] {
  const day = (days: number) => dayIn(days, zone);
  const chat = ["Lena: hi all!! 🎉", `Omar: cabin on ${day(20).english} at 10am works`, "Lena: Jo is in, so we're 4 now", `Jo: ${"so looking forward to this, ".repeat(20)}`, "Omar: we need firewood, groceries and board games"];
  return [
    { kind: "a named day", goal: `Supper on ${day(11).weekday} ${day(11).english} for five of us, two are vegan`, asked: { Time: "19:30", Jobs: "Book a table" }, when: day(11).at("7:30 PM"), people: 5, jobs: ["Book a table"] },
    { kind: "tonight", goal: "Tacos tonight at 8", asked: { People: "2", Jobs: "Order\nPick up" }, when: day(0).at("8:00 PM"), people: 2, jobs: ["Order", "Pick up"] },
    { kind: "named people", goal: `Moving house on ${day(3).weekday}, need help from Jo and Omar: trailer, crates, lunch`, asked: { Time: "09:00" }, when: day(3).at("9:00 AM"), people: 3, jobs: ["trailer", "crates", "lunch"] },
    { kind: "several days", goal: `Who can cover my pager? I have ${day(7).short} - ${day(13).short}`, asked: { People: "2", Jobs: "Carry the pager" }, when: new RegExp(`${day(7).at().source} – ${day(13).at().source}`), people: 2, jobs: ["Carry the pager"] },
    { kind: "German", goal: `Wir vier feiern am ${day(18).german} um 16 Uhr. Wir brauchen Getränke, Musik und Stühle.`, when: day(18).at("4:00 PM"), people: 4, jobs: ["Getränke", "Musik", "Stühle"] },
    { kind: "shorthand", goal: `gmes nite 3 ppl ${day(15).short.toLowerCase()} snax chrs`, asked: { Time: "18:00", Jobs: "- Snacks\n- Chairs\n" }, when: day(15).at("6:00 PM"), people: 3, jobs: ["Snacks", "Chairs"] },
    { kind: "a pasted chat", goal: chat.join("\n"), asked: { Title: "Cabin" }, when: day(20).at("10:00 AM"), people: 4, jobs: ["firewood", "groceries", "board games"] },
  ];
}

/** A guest joins and can make the time. The other journeys do this in browsers, which takes far longer. */
async function accept({ page, node, invitation }: Visitor, name: string) {
  const post = (path: string, data: object, headers = {}) => page.request.post(node + path, { data, headers, failOnStatusCode: true });
  const { coalition_id, participant, token } = (await (await post("/v1/door/join", { code: invitation, display_name: name })).json()) as Joined;
  const headers = { Authorization: `Bearer ${token}` };
  await post("/v1/agent/answers", { interrupt_id: `charter:${coalition_id}:1:${participant}`, consent: true }, headers);
  await post("/v1/room/brief", { question_id: "times", value: ["s1"] }, headers);
  await post("/v1/room/brief", { skip: true }, headers);
}

test("each kind of goal leads to a plan with its day, people and jobs", async ({ visit }) => {
  const timezoneId = middayZone();
  const ana = await visit("Ana", undefined, { ...phone, timezoneId });
  for (const { kind, goal, asked = {}, when, people, jobs } of cases(timezoneId)) {
    await test.step(kind, async () => {
      await ana.draft(goal);
      for (const [label, value] of Object.entries(asked)) {
        await expect(ana.field(label)).toHaveValue("");
        await ana.field(label).fill(value);
      }
      await expect(ana.field("People")).toHaveValue(String(people));
      await ana.gather([]);
      for (let i = 1; i < people; i++) await accept(ana, `Guest ${i}`);
      await ana.answer();
      await expect(button(ana.page, "I agree")).toBeVisible();
      await expect(ana.when).toHaveText(when);
      await expect(ana.card("People").getByRole("listitem")).toHaveCount(people);
      await expect(ana.card("The plan").locator(".job")).toHaveText(jobs, { ignoreCase: true });
      await expect(ana.card("The plan").locator(".holder")).toHaveCount(jobs.length);
      await expect(ana.page.getByRole("main")).toContainText(goal);
      expect(await ana.page.getByRole("main").innerText()).not.toMatch(/charter|coalition|\bseats?\b|\bpsi\b|\bp\d\b|\d min\b/i);
    });
  }
});

test("a draft cuts nothing, asks for what it did not read, and Back keeps the goal", async ({ visit }) => {
  const ana = await visit("Ana", undefined, phone);
  const { page } = ana;
  const goal = page.getByLabel("What do you want to do together?");
  await ana.draft("Something nice");
  await inspect(page, "room-draft-empty");
  await page.goBack();
  await expect(goal).toHaveValue("Something nice");
  await goal.fill("🎂".repeat(2003));
  await expect(page.getByText("This is 3 characters too long")).toBeVisible();
  await expect(button(page, "Next")).toBeDisabled();

  await ana.draft("Something nice");
  for (const label of ["Day", "Time", "People", "Jobs"]) await expect(ana.field(label)).toHaveValue("");
  await page.getByLabel("No fixed time").check();
  await ana.fill({ Title: "x".repeat(61), People: "1", Jobs: " ", "Your name": "Ana" });
  for (const [problem, remedy] of [["Shorten it to 60", { Title: "Photo album" }], ["at least one job", { Jobs: "Print" }]] as const) {
    await button(page, "Start the room").click();
    await expect(page.getByRole("alert")).toContainText(problem);
    await ana.fill(remedy);
  }
  await ana.enter("Start the room");
  await ana.answer();
  await button(page, "I agree").click();
  await expect(ana.summary).toHaveValue(/^Photo album\nWhen: No fixed time\n.*Print: Ana \(not confirmed\)/s);
  await expect(button(page, "Add to calendar")).toHaveCount(0);
});
