// Goals as people type them lead to a plan with the right day, people and jobs, without a model.
import type { Draft } from "../src/room/draft-types.js";
import type { Overview } from "../src/room/overview-types.js";
import type { Joined } from "../src/room/types.js";
import { inspect, pictures } from "./accessibility.js";
import { dayIn, middayZone } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, pressUntil, test, type Visitor } from "./visitors.js";

interface Case {
  kind: string;
  goal: string;
  /** The fields that the goal leaves open, by label, and what the owner types. Every other field must have been read. */
  asked?: Record<string, string>;
  /** What else the owner does on the start page. */
  edit?: (owner: Visitor) => Promise<void>;
  /** Empty if the number is open. */
  people: string;
  /** How many times there are to choose from. The owner picks `when`. */
  options?: number;
  when: RegExp;
  place?: string;
  /** The rows of the agreed plan, in which the guest has signed up for the first job. */
  jobs: (string | RegExp)[];
}

const timezoneId = middayZone();
const day = (days: number) => dayIn(days, timezoneId);
const written = (days: number, locale: string, parts: Intl.DateTimeFormatOptions = { day: "numeric", month: "long" }) =>
  new Date(day(days).iso).toLocaleDateString(locale, { ...parts, timeZone: "UTC" });
const then = (...parts: RegExp[]) => new RegExp(parts.map(({ source }) => source).join(".*"), "s");
const calendarDay = ({ page }: Visitor, days: number) => button(page, written(days, "en-US", { dateStyle: "full" }));

const monday = 15 - new Date(day(0).iso).getUTCDay();
/** From the 15th of a month on, "1/15" cannot be read with the day first. */
const fifteenth = 2 + Array.from({ length: 32 }, (_, i) => day(2 + i).iso).findIndex((iso) => iso.endsWith("-15"));
const slashed = (i: number) => written(fifteenth + i, "en-US", { weekday: "short", month: "numeric", day: "numeric" });
const series = `Film circle every other ${day(9).weekday} at 8:15pm starting ${day(9).short}, we take turns to host`;
const chat = [
  "Lena: hi all!! 🎉",
  `Omar: cabin on ${day(20).english} at 10am works`,
  "Lena: Jo is in, so we're 4 now",
  `Jo: ${"so looking forward to this, ".repeat(20)}`,
  "Omar: we need firewood, groceries and board games",
];

const cases: Case[] = [
  {
    kind: "poll",
    goal: `Catan round 2!! which suits: ${slashed(0)}, ${slashed(1)} or ${slashed(2)}, 6pm-10pm. 5 players incl me`,
    people: "5", options: 3, when: day(fifteenth + 1).at("6:00 – 10:00 PM"), jobs: [],
  },
  {
    kind: "potluck",
    goal: `Floor lunch ${day(14).weekday} ${day(14).short} at noon, 14 of us. Sign up to bring: 2 soups, bread`,
    people: "14", when: day(14).at("12:00 PM"), jobs: [/soups.*Bo.*1 of 2 places free/s, "bread"],
  },
  {
    kind: "rota",
    goal: series,
    async edit(owner) {
      await owner.field("Make a rota").check();
      await calendarDay(owner, 9).click();
      await calendarDay(owner, 10).click();
    },
    people: "", when: /On the dates of the jobs/,
    jobs: [10, 23, 37, 51, 65, 79].map((days, i) => then(/host/, day(days).at("8:15 PM"), i === 0 ? /Bo/ : /$/)),
  },
  {
    kind: "Spanish",
    goal: `Cena el ${written(6, "es")} a las 21h en casa de Marta, somos 2. Hay que traer tarta, cava y pan`,
    people: "2", when: day(6).at("9:00 PM"), place: "en casa de Marta", jobs: [/tarta.*Bo/s, "cava", "pan"],
  },
  {
    kind: "weekends",
    goal: `Skifahren 15.-${day(fifteenth + 2).german} oder 22.-${day(fifteenth + 9).german}? Wir sind zu viert. ` +
      "Wir brauchen Unterkunft und Einkauf.",
    people: "4", options: 2, when: then(day(fifteenth + 7).at(), day(fifteenth + 9).at()),
    jobs: [/Unterkunft.*Bo/s, /Einkauf.*Nobody yet/s],
  },
  {
    kind: "Japanese",
    goal: `送別会 ${written(9, "ja", { month: "long", day: "numeric", weekday: "short" })} 19時から、2人。花、集金、会場の予約`,
    people: "2", when: day(9).at("7:00 PM"), jobs: [/花.*Bo/s, "集金", "会場の予約"],
  },
  {
    kind: "week",
    goal: `Need 2h for our grant panel sometime the week of ${day(monday).short}, afternoons best`,
    asked: { Time: "13:00" },
    async edit(owner) {
      await button(owner.page, "Add another time on these days").click();
      await owner.field("Time").last().fill("15:30");
    },
    people: "", options: 10, when: day(monday + 2).at("3:30 – 5:30 PM"), jobs: [],
  },
  {
    kind: "party",
    goal: `Anniversaire le ${written(16, "fr")} de 21h à 3h chez nous, on sera une vingtaine, apportez à manger !`,
    people: "", when: then(day(16).at("9:00 PM"), day(17).at("3:00 AM")), place: "chez nous",
    jobs: [/apportez à manger.*Everybody/s],
  },
  {
    kind: "chat",
    goal: chat.join("\n"),
    asked: { Title: "Cabin", Jobs: "- Maps\n" },
    people: "4", when: day(20).at("10:00 AM"), jobs: ["firewood", "groceries", "board games", "Maps"],
  },
];

/** Bo can make every time, and takes the first job. The other journeys do this in browsers, which takes far longer. */
async function accept({ page, node, invitation }: Visitor) {
  async function ask<T>(path: string, data?: object, headers = {}) {
    const options = { method: data ? "POST" : "GET", data, headers, failOnStatusCode: true };
    return (await (await page.request.fetch(node + path, options)).json()) as T;
  }
  const { token } = await ask<Joined>("/v1/door/join", { code: invitation, display_name: "Bo" });
  const headers = { Authorization: `Bearer ${token}` };
  const { times, jobs, you } = await ask<Overview>("/v1/room/overview", undefined, headers);
  await ask("/v1/room/answer", {
    times: Object.fromEntries(times.map(({ id }) => [id, "yes"])),
    jobs: Object.fromEntries(jobs.filter((job) => !job.everybody).map(({ id }, i) => [id, i === 0 ? "take" : "refuse"])),
    charter: you.signs.find(({ kind }) => kind === "charter")?.revision,
    share: true,
    count_me_in: true,
  }, headers);
}

test("each kind of goal leads to an agreed plan with its day, place and jobs", async ({ visit }) => {
  const ana = await visit("Ana", undefined, { ...phone, timezoneId });
  const { page } = ana;
  for (const { kind, goal, asked = {}, edit, people, options, when, place, jobs } of cases) {
    await test.step(kind, async () => {
      await ana.draft(goal);
      for (const label of Object.keys(asked)) await expect(ana.field(label)).toHaveValue("");
      await ana.fill(asked);
      await edit?.(ana);
      await expect(ana.field("People")).toHaveValue(people);
      if (pictures) await page.screenshot({ path: `${pictures}/room-draft-${kind}.png`, fullPage: true, caret: "initial" });
      await ana.gather([]);
      await ana.answer({}, { countMeIn: true });
      await accept(ana);
      if (options) {
        await expect(button(page, "Pick")).toHaveCount(options);
        await ana.pollRow(when).getByRole("button", { name: "Pick" }).click();
      } else if (people !== "2") {
        await button(page, "Plan now").click();
      }
      await pressUntil([ana], "I agree", async () => /The (plan is agreed|time is set)/.test(await ana.status.innerText()));
      const plan = ana.card("The plan");
      await expect(ana.when).toHaveText(when);
      await expect(plan.locator(".where")).toHaveText(place ? [place] : []);
      await expect(plan.locator(".job")).toHaveCount(jobs.length);
      await expect(plan.locator(".job-list > li")).toContainText(jobs);
      await expect(page.getByRole("main")).toContainText(goal);
      expect(await page.getByRole("main").innerText()).not.toMatch(/charter|coalition|\bseats?\b|\bpsi\b|\bp\d\b|\d min\b/i);
      if (pictures) await page.screenshot({ path: `${pictures}/room-goal-${kind}.png`, fullPage: true, caret: "initial" });
    });
  }
});

test("a rota takes its dates, its job and the number of places from the goal", async ({ visit }) => {
  const ana = await visit("Ana", undefined, { ...phone, timezoneId });
  const month = written(31, "en-GB", { month: "long" });
  await ana.draft(`Swimming lift rota every Tuesday in ${month} 5pm, need 2 drivers each week`);
  await ana.field("Make a rota").check();
  await expect(ana.page.getByRole("list", { name: "Picked times" })).toContainText(/(Tue.*5:00.*){4}/s);
  const sent = ana.page.waitForRequest("**/v1/genesis/start");
  await ana.gather([]);
  const { jobs = [] } = ((await sent).postDataJSON() as { draft: Draft }).draft;
  expect(jobs.length).toBeGreaterThanOrEqual(4);
  for (const job of jobs) expect([job.title, job.places, job.time?.start.slice(11, 16)]).toEqual(["drivers", 2, "17:00"]);
});

test("a series needs a choice, a night ends the next day, and the organizer returns by passphrase", async ({ visit }) => {
  const ana = await visit("Ana", undefined, { ...phone, timezoneId });
  const { page } = ana;
  await ana.draft(series);
  await expect(page.getByText("A room plans one date")).toBeVisible();
  await ana.fill({ "Your name": "Ana" });
  await button(page, "Start the room").click();
  await expect(ana.field("Plan only the first date")).toBeFocused();
  await ana.field("Plan only the first date").check();
  await button(page, "Add an end").click();
  await ana.fill({ "Ends at": "02:00", Jobs: "Tea" });
  await button(page, "Pick days in a calendar").click();
  await button(page, "Set who and when for these").click();
  const job = page.getByRole("group", { name: "Job 1" });
  await job.getByRole("combobox").selectOption("Everybody");
  await button(page, "Give it its own time").click();
  await expect(job.getByLabel("Day", { exact: true })).toHaveValue(day(9).iso);
  await job.getByLabel("Day", { exact: true }).fill(day(8).iso);
  await job.getByLabel("Time").fill("17:00");
  await inspect(page, "room-draft-calendar");
  await ana.gather([]);
  await expect(ana.when).toHaveText(then(day(9).at("8:15 PM"), day(10).at("2:00 AM")));

  await expect(page.getByText("Not saved yet")).toBeInViewport();
  await ana.unfold("Keep your own link");
  if (pictures) await inspect(page, "room-started");
  await ana.fill({ "Or choose a passphrase": "walrus ladder plum" });
  await button(page, "Set it").click();
  await expect(page.getByText("Your passphrase is set")).toBeVisible();
  await button(page, "I have saved it").click();
  await expect(page.getByText("Not saved yet")).toHaveCount(0);

  const again = await visit("Ana", undefined, phone);
  await again.page.goto(ana.invitation);
  await again.unfold("I am the organizer");
  await again.fill({ Passphrase: "walrus ladder pear" });
  await button(again.page, "Open my room").click();
  await expect(again.page.getByRole("alert")).toContainText("not the organizer's passphrase");
  if (pictures) await inspect(again.page, "room-organizer");
  await again.fill({ Passphrase: "Walrus ladder plum" });
  await button(again.page, "Open my room").click();
  await again.answer();
  await expect(button(page, "Plan now")).toBeVisible();
  await ana.change("Add a job");
  await button(page, "Give it its own time").click();
  await expect(page.getByLabel("Day", { exact: true })).toHaveValue(day(9).iso);
  await expect(ana.job("Tea")).toContainText(then(day(8).at("5:00 PM"), /Everybody/));
  await expect(ana.card("Your jobs")).toContainText(then(/Tea/, day(8).at("5:00 PM"), /Asked of everybody/));
});

test("a draft cuts nothing, and asks for what it did not read", async ({ visit }) => {
  const ana = await visit("Ana", undefined, phone);
  const { page } = ana;
  const goal = page.getByLabel("What do you want to do together?");
  await ana.draft("Something nice");
  await inspect(page, "room-draft-empty");
  await expect(goal).toHaveValue("Something nice");
  await goal.fill("🎂".repeat(2003));
  await expect(page.getByText("This is 3 characters too long")).toBeVisible();
  await expect(button(page, "Fill in the form")).toBeDisabled();

  await ana.draft("Something nice");
  for (const label of ["Day", "Time", "People", "Jobs"]) await expect(ana.field(label)).toHaveValue("");
  await page.getByLabel("No fixed time").check();
  await ana.fill({ Title: "x".repeat(61), People: "1", Jobs: "Print", "Your name": "Ana" });
  await button(page, "Start the room").click();
  await expect(page.getByRole("alert")).toContainText("Shorten it to 60");
  await ana.fill({ Title: "Photo album" });
  await ana.enter("Start the room");
  await ana.answer({ Print: "I'll do it" });
  await agree([ana], /^Photo album\nWhen: No fixed time\n.*Print: Ana/s);
  await expect(button(page, "Add to calendar")).toHaveCount(0);
});
