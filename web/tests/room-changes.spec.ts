// What happens to shifts and bookings when an agreed plan changes.
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { agree, test } from "./visitors.js";

test("shifts and a hall follow a new date, a guest's No and the cancellation", async ({ visit }) => {
  const arrive = (name: string) => visit(name, undefined, { ...phone, timezoneId: "UTC" });
  const [mia, tom, zoe] = [await arrive("Mia"), await arrive("Tom"), await arrive("Zoe")];
  const [day, moved] = [dayIn(9), dayIn(12)];
  await mia.draft(`Fair on ${day.english} 2pm-6pm for the two of us. We need a hall and a cake.`);
  await mia.gather([tom]);
  await mia.page.request.post(`${mia.node}/v1/room/jobs`, {
    data: { title: "Till", places: 3, time: { start: `${day.iso}T14:00:00Z`, end: `${day.iso}T15:00:00Z` } },
    headers: { Authorization: `Bearer ${await mia.token()}` },
    failOnStatusCode: true,
  });
  await mia.answer({ Till: "I'll do it", cake: "I'll do it" }, { countMeIn: true });
  await tom.answer({ Till: "I'll do it" }, { countMeIn: true });
  await expect(mia.summary).toHaveValue(/Till.*: Mia, Tom, 1 of 3/);

  await test.step("a hall is booked after the first plan", async () => {
    await mia.addResource("Annex", "hall");
    await expect(mia.page.getByRole("form", { name: "New resource" }).getByRole("checkbox")).toHaveCount(3);
    await expect(mia.card("People").getByRole("listitem")).toHaveText([/Mia/, /Tom/]);
    await agree([mia, tom], /Annex is booked/);
  });

  await test.step("one answer to a new date keeps a shift", async () => {
    await mia.change("Change the date");
    await mia.fill({ Day: moved.iso });
    await button(mia.page, "Save the date").click();
    await expect(tom.form.locator("legend.job")).toHaveText(["Till"]);
    await expect(tom.form.getByLabel("I'll do it")).toBeChecked();
    await inspect(tom.page, "room-keep-shift");
    for (const one of [tom, mia]) await one.answer({}, { countMeIn: true });
    await expect(mia.summary).toHaveValue(/Annex is booked.*Till[^\n]*: Mia, Tom, 1 of 3/s);
  });

  await test.step("a No gives the shift back", async () => {
    await tom.change("Change my answer");
    await tom.mark(/2:00/, "No");
    await expect(tom.signUp("Till")).not.toBeChecked();
    await tom.send();
    await expect(mia.summary).toHaveValue(/Till.*: Mia, 2 of 3/);
  });

  await zoe.page.goto(mia.invitation);
  await zoe.enter("Join the room");
  await expect(zoe.page.getByText("Add something to book")).toHaveCount(0);

  await mia.unfold("End the room");
  await button(mia.page, "Call it off").click();
  await expect(tom.page.getByRole("list", { name: "Bookings" })).toHaveText(/hall.*Cancelled/s);
  await expect(tom.job("hall")).not.toContainText(/Annex|booked|earlier date/);
  await inspect(tom.page, "room-cancelled");
  await tom.page.goto(mia.invitation);
  await expect(tom.page.getByRole("status")).toContainText(/cancelled.*still read/s);
});
