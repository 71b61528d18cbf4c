// Polls, corrections by the owner, contact details, and the alternative plans of a room that a program drives.
import type { Overview } from "../src/room/overview-types.js";
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test } from "./visitors.js";

test("a poll shows its votes live, keeps them when a date is added, and ends with one pick", async ({ visit }) => {
  const mia = await visit("Mia", undefined, phone);
  const tom = await visit("Tom", undefined, phone);
  const [first, second, added] = [dayIn(10), dayIn(11), dayIn(12)];
  await mia.draft(`Board games on ${first.english} or ${second.english} at 7pm`);
  await mia.gather([tom]);
  await button(mia.page, "Yes to all").click();
  await mia.send();
  await tom.mark(second.at("7:00"), "If need be");
  await inspect(tom.page, "room-poll-answer");
  await tom.send();
  const votes = mia.card("The plan").getByRole("cell");
  await expect(votes).toHaveText(["Yes", "No", "Yes", "If need be"]);

  await mia.change("Change the date");
  await button(mia.page, "Add a time to choose from").click();
  await mia.field("Day").last().fill(added.iso);
  await button(mia.page, "Save the date").click();
  await mia.mark(added.at("7:00"), "Yes");
  await mia.send();
  await expect(votes).toHaveText(["Yes", "No", "Yes", "If need be", "Yes", "Not known"]);
  await expect(tom.form.getByRole("radio", { checked: true })).toHaveCount(2);
  await tom.mark(added.at("7:00"), "Yes");
  await tom.send();
  await expect(mia.pollRow(/Best/)).toHaveText(added.at("7:00"));
  await inspect(mia.page, "room-poll");
  await mia.pollRow(/Best/).getByRole("button", { name: "Pick" }).click();
  await expect(tom.status).toHaveText("The time is set.");
  expect((await tom.calendarEntry()).startDate.toString()).toContain(added.iso);

  const zoe = await visit("Zoe", undefined, phone);
  await zoe.page.goto(mia.invitation);
  await zoe.enter("Join the room");
  await expect(zoe.form.getByRole("radio")).toHaveCount(3);
  await zoe.answer();
  await expect(mia.summary).toHaveValue(/Coming: Mia, Tom, Zoe$/);
});

test("the owner corrects jobs and sets the place, and people share phone numbers on purpose", async ({ visit }) => {
  const mia = await visit("Mia", undefined, phone);
  const tom = await visit("Tom", undefined, phone);
  await mia.draft(`Supper on ${dayIn(7).english} at 7pm for the two of us. We need a table, flwers and a speech.`);
  await mia.gather([tom]);

  await test.step("whoever loses the last place is told so, and keeps the rest of the form", async () => {
    await tom.mark(/7:00/, "Yes");
    await tom.signUp("table").check();
    await mia.answer({ table: "I'll do it" }, { countMeIn: true });
    await button(tom.page, "Send my answer").click();
    await expect(tom.form.getByRole("alert")).toContainText("no free place");
    await tom.signUp("table").uncheck();
    await tom.signUp("flwers").check();
    await tom.send();
    await agree([mia, tom]);
  });

  await mia.changeJob("speech", "Remove the job");
  await expect(mia.job("speech")).toHaveCount(0);
  await mia.changeJob("flwers", "Correct the job");
  await mia.fill({ "What needs doing": "Flowers" });
  await mia.page.getByRole("combobox", { name: "Who" }).selectOption("2 people");
  await inspect(mia.page, "room-correct-job");
  await button(mia.page, "Save the job").click();
  await expect(mia.job("Flowers")).toContainText(/Tom.*1 of 2 places free/s);
  await mia.take("Flowers");
  await expect(mia.job("Flowers").locator(".holder")).toHaveCount(2);
  await mia.change("Set the place");
  await mia.fill({ Place: "12 Harbour Street" });
  await button(mia.page, "Save the place").click();
  await agree([tom, mia], /Where: 12 Harbour Street\n.*table: Mia\n- Flowers: \w+, \w+$/s);

  await tom.say("Call +1 415 555 0134");
  await expect(tom.card("Chat")).toContainText("Share this with everybody in the room?");
  expect(mia.traffic).not.toContain("555 0134");
  await inspect(tom.page, "room-share-number");
  await button(tom.page, "Yes, share it").click();
  await expect(mia.page.getByRole("log")).toContainText("555 0134");

  const note = mia.page.getByRole("form", { name: "table" });
  await note.getByRole("textbox").fill("Booked on +1 415 555 0188");
  await note.getByRole("button", { name: "Mark done" }).click();
  await button(mia.page, "Yes, share it").click();
  await expect(tom.job("table")).toContainText(/Done.*555 0188/s);

  await button(tom.page, "Share my phone number").click();
  await tom.fill({ "Your phone number": "+1 415 555 0199" });
  await button(tom.page, "Save the number").click();
  await expect(mia.card("People").getByRole("link")).toHaveAttribute("href", "tel:+14155550199");
});

test("a room that programs answer shows its alternative plans, and any of them can be agreed", async ({ visit }) => {
  const mia = await visit("Mia", undefined, phone);
  const tom = await visit("Tom");
  await mia.draft(`Picnic on ${dayIn(7).english} at 1pm for the two of us. We need bread and juice.`);
  const people = await mia.gather([tom]);
  for (const [i, one] of people.entries()) {
    const headers = { Authorization: `Bearer ${await one.token()}` };
    const post = (path: string, data: object) =>
      one.page.request.post(one.node + path, { data, headers, failOnStatusCode: true });
    const response = await one.page.request.get(`${one.node}/v1/room/overview`, { headers });
    const { you, jobs } = (await response.json()) as Overview;
    const needs = jobs.map(({ places }) => places[0]?.need_id);
    // Each prefers the job that takes them longer, so no plan is best in every respect.
    await post("/v1/room/job", { need_id: needs[i], want: "any", minutes: 90 });
    await post("/v1/room/job", { need_id: needs[1 - i], want: "any", minutes: 10 });
    await post("/v1/room/brief", { question_id: "prefer", value: needs[i] });
    await post("/v1/agent/answers", { interrupt_id: `charter:${you.signs[0]?.id}:1:${you.seat}`, consent: true });
    await post("/v1/room/brief", { question_id: "times", value: ["s1"] });
    await post("/v1/room/brief", { skip: true });
  }
  const holders = mia.page.locator(".plan").nth(1).locator(".holder");
  await expect(holders).toHaveText([/Mia|Tom/, /Mia|Tom/]);
  const chosen = await holders.allInnerTexts();
  await inspect(mia.page, "room-alternatives");
  for (const { page } of people) await button(page, "I agree").nth(1).click();
  for (const { page } of people) await expect(page.locator(".plan")).toHaveCount(0);
  await agree(people);
  await expect(mia.card("The plan").locator(".holder")).toHaveText(chosen);
});
