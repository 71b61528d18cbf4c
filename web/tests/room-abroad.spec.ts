// An organizer in New York plans a dinner in Lisbon, and corrects it afterwards.
import { inspect, pictures } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test, type Visitor } from "./visitors.js";

const day = dayIn(40);
const inLisbon = (at: Date) => at.toLocaleString("sv", { timeZone: "Europe/Lisbon" });
const nameField = (visitor: Visitor) => visitor.card("People").getByRole("textbox");

test("a dinner abroad keeps its local time, can be corrected, and leaves no stale calendar entry", async ({ visit }) => {
  const ana = await visit("Ana", undefined, { ...phone, timezoneId: "America/New_York" });
  const rui = await visit("Riu", undefined, { ...phone, timezoneId: "Europe/Lisbon" });
  const { page } = ana;
  await ana.open();
  await expect(ana.field("Title")).toBeInViewport();
  await ana.draft(`Dad's 70th in Lisbon!! ${day.english}, dinner 8pm at Taberna do Mar, 18 of us incl kids`);
  await expect(page.getByRole("list", { name: "Not used" })).toContainText(/do Mar.*kids/s);
  if (pictures) await inspect(page, "room-unused");

  await page.reload();
  await ana.fill({ Title: "Dad's 60th", Day: day.iso, Time: "20:00", Place: "Taberna do Mar", Jobs: "Airport pickup" });
  await button(page, "Set who and when for these").click();
  await button(page, "Give it its own time").click();
  await ana.field("Time").last().fill("15:00");
  await ana.field("In the time zone of").selectOption("Lisbon (Europe)");
  await ana.gather([]);
  await expect(ana.field("Link to the room")).toBeInViewport();
  await expect(button(page, /^Copy/)).toHaveCount(1);
  if (pictures) await inspect(page, "room-first");
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(2000);
  await expect(ana.when).toHaveText(/8:00 PM Portugal Time [34]:00 PM E[SD]T for you/);

  await button(page, "People and chat").click();
  await ana.field("Message to the room").fill("Welcome");
  await rui.page.goto(ana.invitation);
  await expect(rui.page.locator(".when")).toHaveText(day.at("8:00 PM Portugal Time$"));
  await rui.enter("Join the room");
  await expect(ana.card("People")).toContainText("Riu");
  await expect(ana.field("Message to the room")).toHaveValue("Welcome");
  await rui.answer({ Airport: "I'll do it" }, { countMeIn: true });
  await ana.answer({}, { countMeIn: true });
  await button(page, "Plan now").click();
  await agree([ana, rui], /8:00 PM Portugal Time\nWhere: Taberna do Mar.*3:00 PM Portugal Time\): Riu/s);
  expect(inLisbon((await ana.calendarEntry()).startDate.toJSDate())).toBe(`${day.iso} 20:00:00`);

  await ana.change("Correct the title");
  await ana.fill({ Title: "Dad's 70th" });
  await button(page, "Save the title").click();
  await button(rui.page, "Correct my name").click();
  await nameField(rui).fill("ana");
  await button(rui.page, "Save the name").click();
  await expect(rui.page.getByRole("alert")).toContainText("has or had this name");
  await nameField(rui).fill("Rui");
  await button(rui.page, "Save the name").click();
  await ana.manage("Rui", "Correct the name");
  await nameField(ana).fill("Tio Rui");
  await button(page, "Save the name").click();
  await ana.change("Change the date");
  await expect(ana.field("Time")).toHaveValue("20:00");
  await button(page, "Save the date").click();
  await expect(rui.summary).toHaveValue(/^Dad's 70th\n.*8:00 PM.*: Tio Rui$/s);
  await expect(ana.card("People")).toContainText("joined as Riu");
  await expect(rui.status).toContainText("The plan is agreed");
  if (pictures) await inspect(page, "room-corrected");

  // This browser has saved no file with the job, as if another device had.
  await ana.changeJob("Airport", "Remove the job");
  await expect(rui.job("Airport")).toHaveCount(0);
  const statuses = (await rui.calendar()).map((entry) => entry.getFirstPropertyValue("status"));
  expect(statuses).toEqual(["CONFIRMED", "CANCELLED"]);
  expect(await ana.calendar()).toHaveLength(1);
});
