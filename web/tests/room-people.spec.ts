// People are not all there at once, nor in one place.
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test } from "./visitors.js";

test("the others go on without a person who never answers, who can join in later, and leave", async ({ visit }) => {
  const [mia, tom, zoe] = await Promise.all([visit("Mia", undefined, phone), visit("Tom", undefined, phone), visit("Zoe", undefined, phone)]);
  await mia.draft(`Hike on ${dayIn(12).english} at 9am for the three of us. We need a car, snacks and a map.`);
  await mia.gather([tom, zoe]);
  await Promise.all([mia.answer({ map: "I'll do it" }), tom.answer({ car: "I'll do it" })]);
  await expect(tom.card("The plan")).toContainText("No answer yet: Zoe");
  await expect(zoe.page).toHaveTitle(/^Your turn: Hike/);
  await expect(tom.page).toHaveTitle(/^Hike/);
  await mia.manage("Zoe", "Go on without Zoe", () => inspect(mia.page, "room-waiting"));
  await expect(tom.card("The plan")).toContainText("Zoe is no longer in.");
  await inspect(tom.page, "room-go-ahead");
  await agree([mia, tom]);
  await expect(mia.summary).toHaveValue(/Coming: Mia, Tom\n.*car: Tom\n/s);
  await expect(mia.page.getByRole("list", { name: "Who does what" })).not.toContainText("Zoe");

  await tom.say("I can't believe the car is ready ❤️");
  await expect(zoe.page.getByRole("log")).toContainText("ready ❤️");
  await expect(zoe.form.getByRole("group", { name: "car" })).toContainText(/Tom\s*Confirmed/);

  await zoe.answer();
  await zoe.changeJob("map", "Take over");
  await agree([mia, tom, zoe], /map: Zoe$/);
  await zoe.unfold("Leave the room");
  await button(zoe.page, "Leave for good").click();
  await expect(zoe.card("Start a room")).toBeVisible();
  await agree([mia, tom], /map: nobody yet$/);
});

test("a person answers two days later in another browser, and gets back in by the room's link", async ({ cluster, visit }) => {
  const [mia, tom, later] = await Promise.all([visit("Mia"), visit("Tom", undefined, phone), visit("Tom", undefined, phone)]);
  await mia.draft(`Concert on ${dayIn(20).english} at 8pm for the two of us. We need tickets and a ride.`);
  await mia.gather([tom]);
  const own = await tom.field("Your own link").inputValue();
  await tom.unfold("Your own link");
  await expect(tom.page.getByText("works only on this computer").first()).toBeVisible();
  await tom.page.goto("about:blank");
  await mia.answer({ tickets: "I'll do it" });

  const twoDays = 2 * 86_400;
  if (cluster.shiftClocks(twoDays)) expect(Date.parse((await fetch(cluster.url)).headers.get("Date") ?? "")).toBeGreaterThan(Date.now() + 86_400_000);
  else test.info().annotations.push({ type: "clock", description: "only the browser's clock moves on this machine" });
  await later.page.clock.setSystemTime(Date.now() + twoDays * 1000);
  await later.page.goto(own);
  await later.answer({ ride: "I'll do it" });
  await agree([mia, later], /tickets: Mia\n.*ride: Tom$/i);

  await tom.page.goto(mia.invitation);
  await inspect(tom.page, "room-welcome-back");
  await tom.page.getByRole("link", { name: "Continue as Tom" }).click();
  await expect(tom.card("Your jobs")).toContainText("ride");
  await later.page.goto(mia.invitation);
  await expect(later.card("The event")).toContainText("2 coming");
  await expect(later.page.getByRole("link", { name: "Continue as Tom" })).toBeVisible();

  await test.step("only a link that the owner has made replaces the one that a browser holds", async () => {
    await later.page.goto(own.replace("token=", "token=x"));
    await expect(later.card("Your jobs")).toBeVisible();
    await mia.manage("Tom", "Make a new link for Tom");
    await expect(tom.page.getByText("This link no longer opens the room")).toBeVisible();
    await tom.page.goto(await mia.field("Send this only to Tom").inputValue());
    await expect(tom.card("People")).toContainText("made 1 new link");
  });
});

test("the owner removes a guest who took a name, and replaces the code", async ({ visit }) => {
  const [mia, guest] = await Promise.all([visit("Mia"), visit("Mia", undefined, phone)]);
  await mia.draft(`Quiz on ${dayIn(5).english} at 8pm for the three of us. We need pens.`);
  await mia.gather([guest]);
  await expect(mia.card("Invite the others")).toContainText("until the event is over");
  await inspect(guest.page, "room-namesake");
  await button(guest.page, "That is me").click();
  await expect(guest.page.getByText("ask the organizer to make you a new link")).toBeVisible();
  await expect(mia.card("People")).toContainText("2 still to join");
  await guest.page.goto(mia.invitation);
  await guest.enter("Join the room");
  await button(guest.page, "I am somebody else").click();
  await expect(guest.card("Somebody called Mia is here already")).toHaveCount(0);
  await mia.manage("Mia 3", "Remove Mia 3");
  await expect(mia.card("People").getByRole("listitem")).toHaveCount(1);
  await button(guest.page, "Forget this room in this browser").click();
  await mia.unfold("More ways to invite");
  await button(mia.page, "Replace the code").click();
  await expect(mia.field("Link to the room")).not.toHaveValue(mia.invitation);
  await guest.page.goto(mia.invitation);
  await expect(guest.page.getByRole("status")).toContainText(/Nobody new can join.*Open your own link/s);
});

test("two time zones read one time, which follows a pick and a change of date", async ({ visit }) => {
  // Neither zone has summer time.
  const [mia, tom] = await Promise.all([visit("Mia", undefined, { ...phone, timezoneId: "Asia/Kolkata" }), visit("Tom", undefined, { ...phone, timezoneId: "Pacific/Honolulu" })]);
  const [eve, first, second, moved] = [dayIn(9), dayIn(10), dayIn(11), dayIn(30)];
  await mia.draft(`Book club call on ${first.english} at 9am for the two of us. We need questions, a book, a timer and a video link.`);
  await button(mia.page, "Add a time to choose from").click();
  await mia.field("Day").last().fill(second.iso);
  await inspect(mia.page, "room-draft");
  await mia.gather([tom]);
  await button(tom.page, "Send my answer").click();
  await expect(tom.form.getByRole("alert")).toContainText("Say whether you can come");
  await Promise.all([mia.answer({ questions: "I'll do it", book: "I'll do it", timer: "I'll do it" }), tom.answer({ video: "I'll do it" })]);
  await expect(mia.when).toHaveText(first.at("9:00 AM India Time"));
  await expect(tom.when).toHaveText(eve.at("5:30 PM HST"));
  await agree([mia, tom]);
  const before = await tom.calendarEntry();
  expect(before.startDate.toString()).toBe(`${first.iso}T03:30:00Z`);
  await mia.note("book", "", "Mark done");
  await mia.note("timer", "Borrowed", "Mark done");
  await tom.note("video", "Booked for the morning");

  await tom.change("Change my answer");
  await tom.mark(eve.at("5:30"), "No");
  await expect(tom.signUp("video")).not.toBeChecked();
  await tom.signUp("video").check();
  await tom.send();
  await expect(mia.summary).toHaveValue(/Coming: Mia\nCannot come: Tom\n/);
  await expect(mia.when).toHaveText(first.at("9:00 AM"));
  await mia.unfold("Who can come when");
  await mia.pollRow(second.at("9:00 AM")).getByRole("button", { name: "Pick" }).click();
  await expect(tom.when).toHaveText(first.at("5:30 PM"));
  await tom.change("Change my answer");
  await tom.field("Let the others see").uncheck();
  await tom.send();
  await expect(mia.card("The plan").locator("td")).toHaveText(["Yes", "Not known", "Yes", "Not known"]);

  await mia.change("Change the date");
  await button(mia.page, "Remove").last().click();
  await mia.fill({ Day: moved.iso, Time: "22:00" });
  await button(mia.page, "Save the date").click();
  await expect(tom.card("The date has changed")).toContainText(moved.at("10:00 PM India Time \\(6:30 AM HST"));
  await expect(tom.field("Let the others see")).not.toBeChecked();
  await expect(mia.field("Let the others see")).toBeChecked();
  await expect(tom.job("questions")).not.toContainText("Confirmed");
  await expect(tom.page.getByRole("note")).toContainText("before the date changed");
  await inspect(tom.page, "room-new-date");
  await Promise.all([mia.answer(), tom.answer()]);
  await agree([tom, mia], moved.at("10:00 PM India Time\n"));
  const after = await tom.calendarEntry();
  expect([after.uid, after.startDate.toString()]).toEqual([before.uid, `${moved.iso}T16:30:00Z`]);
  expect(after.sequence).toBeGreaterThan(before.sequence);

  await test.step("what was done or written for the earlier date is kept, rewritten or done again", async () => {
    expect(after.description).toMatch(/book: Mia \(done for the earlier date, not checked yet\).*Tom \(note written for the earlier/s);
    await expect(tom.job("book")).toContainText("done for the earlier date");
    await inspect(mia.page, "room-still-right");
    await mia.note("book", "", "Yes, this is right");
    await tom.note("video", "Booked for the evening", "Yes, this is right");
    await mia.page.getByRole("form", { name: "timer" }).getByRole("button", { name: "It needs doing again" }).click();
    await agree([mia, tom], /book: Mia \(done\)\n.*timer: Mia\n.*link: Tom\n {2}Booked for the evening$/s);
    await expect(mia.card("Still right?")).toHaveCount(0);
  });
});

test("the switch for notifications is on only while the node has the subscription", async ({ visit }) => {
  const mia = await visit("Mia", undefined, { permissions: ["notifications"] });
  const { page } = mia;
  await page.addInitScript(() => {
    let held: PushSubscription | null = null;
    const subscription = { endpoint: `${location.origin}/push`, getKey: () => null, unsubscribe: () => (held = null) } as unknown as PushSubscription;
    PushManager.prototype.getSubscription = () => Promise.resolve(held);
    PushManager.prototype.subscribe = () => Promise.resolve((held = subscription));
  });
  const sent: string[][] = [];
  await page.route("**/v1/room/notify", (route) => {
    sent.push(Object.keys(route.request().postDataJSON() as object));
    return route.fulfill({ status: sent.length === 1 ? 400 : 200, json: {} });
  });
  await mia.draft(`Quiz on ${dayIn(5).english} at 8pm for the two of us. We need pens.`);
  await mia.enter("Start the room");
  const notify = page.getByRole("switch", { name: "Notify me" });
  for (const [i, checked] of [false, true, false].entries()) {
    await notify.click();
    await expect.poll(() => sent.length).toBe(i + 1);
    await expect(notify).toBeEnabled();
    await expect(notify).toBeChecked({ checked });
  }
  expect(sent).toEqual([["url", "keys"], ["url", "keys"], ["url"]]);
});
