// People get only what they tapped, and a head count can be a limit.
import { inspect, pictures } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test } from "./visitors.js";

const once = { countMeIn: true };

test("a family gets one slot, and the eleventh player waits for a place", async ({ visit }) => {
  const arrive = (name: string) => visit(name, undefined, phone);
  const [mia, tom, zoe] = [await arrive("Mia"), await arrive("Tom"), await arrive("Zoe")];

  await test.step("parent-teacher slots", async () => {
    await mia.draft(`Parent-teacher chats on ${dayIn(9).english} at 4pm`);
    await mia.fill({ Jobs: "4:00\n4:15\n4:30\n4:45" });
    await mia.gather([tom]);
    await mia.answer({}, once);
    await tom.answer({ "4:15": "I'll do it" }, once);
    await button(mia.page, "Plan now").click();
    await expect(mia.card("The plan")).toContainText("Still open: “4:00”, “4:30”, “4:45”.");
    await zoe.page.goto(mia.invitation);
    await zoe.enter("Join the room");
    await zoe.signUp("4:45").check();
    await inspect(zoe.page, "room-slots-answer");
    await zoe.answer({}, once);
    await expect(mia.summary).toHaveValue(/4:00: nobody yet\n- 4:15: Tom\n- 4:30: nobody yet\n- 4:45: Zoe$/);
    await inspect(tom.page, "room-slots-plan");
  });

  await test.step("a match for ten", async () => {
    await mia.draft(`Football on ${dayIn(9).english} at 8pm`);
    await mia.fill({ People: "10", Jobs: "Bibs\nBall" });
    await mia.field("No more than this").check();
    await mia.gather([tom]);
    await mia.answer({ Bibs: "I'll do it" }, once);
    await tom.field("How many are you").selectOption("Me and 8 more");
    await tom.answer({}, once);
    await zoe.page.goto(mia.invitation);
    await expect(zoe.card("You are invited")).toContainText("Waiting list only");
    await zoe.enter("Join the room");
    await expect(zoe.form).toContainText("You will be on the waiting list.");
    await zoe.answer({}, once);
    await expect(zoe.status).toContainText("You are number 1 on the waiting list.");
    await expect(mia.summary).toHaveValue(/Coming \(10\): Mia, Tom \+8\nWaiting list: Zoe\n\n- Bibs: Mia\n/);
    await inspect(zoe.page, "room-waiting-list");

    await mia.change("Limit how many can come");
    await mia.fill({ "The most people": "11" });
    await button(mia.page, "Save the limit").click();
    await zoe.take("Ball");
    await expect(mia.summary).toHaveValue(/Coming \(11\): Mia, Tom \+8, Zoe\n\n- Bibs: Mia\n- Ball: Zoe$/);
  });
});

test("a rota names the day of each turn, and its note goes wherever the plan goes", async ({ visit }) => {
  const [mia, tom] = [await visit("Mia", undefined, phone), await visit("Tom", undefined, phone)];
  const note = "No nuts, Sam is allergic";
  await mia.draft("Book club first Thursday of every month at 7.30pm");
  await mia.field("Make a rota").check();
  await mia.fill({ "The job on each date": "Host", "Note for the guests": note, People: "2" });
  await mia.gather([tom]);
  for (const turn of [1, 2]) await tom.signUp("Host").nth(turn).check();
  await tom.answer();
  await mia.answer({}, once);
  await expect(tom.card("The plan")).toContainText(/count on you for: Host \(Thu.*\), Host \(Thu/);
  await agree([tom]);
  await expect(mia.card("The plan")).toContainText(/Still open: “Host” on Thu \d+ \w+, “Host” on Thu/);

  await expect(tom.card("Your jobs").locator(".question")).toHaveText([/Host\s*Thu.*7:30/, /Host\s*Thu.*7:30/]);
  await expect(tom.card("The plan").getByText(note)).toBeVisible();
  expect(await tom.summary.inputValue()).toContain(`When: On the dates of the jobs\nNote from the invitation: ${note}`);
  expect((await tom.calendarEntry()).description).toContain(note);
  await expect(mia.card("Take it with you")).toContainText("nothing to add to your calendar");
  if (pictures) await inspect(tom.page, "room-rota");

  await mia.change("Change the note for the guests");
  await expect(mia.field("Note for the guests")).toHaveValue(note);
  await mia.fill({ "Note for the guests": "No sesame" });
  await button(mia.page, "Save the note").click();
  await expect(tom.page.getByRole("note")).toHaveText(/invitation\s*No sesame$/);
});

test("an organizer who stays away holds up no replacement", async ({ visit }) => {
  const [mia, tom, zoe] = [await visit("Mia"), await visit("Tom"), await visit("Zoe")];
  await mia.draft(`Cake stall on ${dayIn(9).english} at 4pm`);
  await mia.fill({ People: "3", Jobs: "Till" });
  await mia.gather([tom, zoe]);
  await mia.mark(/4:00/, "No");
  await expect(mia.field("Count me in")).toBeChecked();
  await mia.send();
  await tom.answer({ Till: "I'll do it" }, once);
  await zoe.answer({}, once);
  await expect(zoe.summary).toHaveValue(/Till: Tom$/);
  await tom.changeJob("Till", "Give it back");
  await zoe.take("Till");
  await expect(zoe.summary).toHaveValue(/Cannot come: Mia\n\n- Till: Zoe$/);
});

test("the form offers a slot its own time, which goes into the calendar", async ({ visit }) => {
  const mia = await visit("Mia", undefined, { ...phone, timezoneId: "UTC" });
  await mia.draft(`Chats on ${dayIn(9).english} at 3pm`);
  await expect(mia.page.getByText("A time in a job's name does not go into calendars.")).toBeVisible();
  await button(mia.page, "Add a job with its own time").click();
  await mia.fill({ "What needs doing": "Slot" });
  await mia.page.getByRole("group", { name: "Job 1" }).getByLabel("Time").fill("16:15");
  if (pictures) await inspect(mia.page, "room-timed-job");
  await mia.gather([]);
  await mia.answer({ Slot: "I'll do it" }, once);
  await expect(mia.job("Slot")).toContainText("(you)");
  const starts = (await mia.calendar()).map((entry) => entry.getFirstPropertyValue("dtstart")?.toString());
  expect(starts).toContain(`${dayIn(9).iso}T16:15:00Z`);
});
