// What a room's pack has learned comes back to the people who were there.
import { join } from "node:path";
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { test } from "./visitors.js";

test("a returning person sees the last room's lesson, and somebody with their link does not", async ({ cluster, visit }) => {
  await cluster.cli("pack", "install", join(import.meta.dirname, "../../examples/packs/on-call-handover"));
  const [ana, bo] = await Promise.all([visit("Ana", undefined, phone), visit("Bo")]);
  const start = async (team: string) => {
    await ana.draft(`The two of us hand over the ${team} on-call shift on ${dayIn(9).english} at 1pm`);
    await button(ana.page, "Use this template").click();
    await expect(button(ana.page, "Use this template")).toBeHidden();
    await ana.enter("Start the room");
  };
  const lessons = ana.page.locator("dd-room-lessons");
  await start("quokka");
  await ana.unfold("End the room");
  await button(ana.page, "Call it off").click();
  await expect(lessons).toContainText(/Lessons for next time.*quokka/s);

  await start("search");
  await ana.unfold("Lessons from earlier rooms");
  await expect(lessons).toContainText("quokka");
  await inspect(ana.page, "room-lessons");

  await bo.page.goto(await ana.field("Your own link").inputValue());
  await expect.poll(() => bo.traffic).toContain('{"skills":');
  expect(bo.traffic).not.toContain("quokka");
});
