// The implemented components, as an author tries them in the gallery. With SCREENSHOTS=DIR, this saves pictures.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "@playwright/test";
import table from "../src/catalog/components.json" with { type: "json" };
import { violations } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { expect, phone, test } from "./fixtures.js";

const previewOf = (page: Page) => page.locator("dd-tree-preview");
const control = (page: Page, name: string | RegExp) => previewOf(page).getByRole("button", { name });
const paste = (page: Page, json: unknown) => page.getByLabel("Preview a tree").fill(JSON.stringify(json));
const draw = (page: Page, component: string, props: object) => paste(page, [{ id: "root", component, ...props }]);

const raised = (page: Page, name: string, context: object) =>
  expect(previewOf(page).locator("pre")).toHaveText(`${name} ${JSON.stringify(context)}`);

const painted = (page: Page, ...cells: [day: string, slot: string][]) =>
  raised(page, "availability.paint", { selected: cells.map(([day, slot]) => ({ day, slot })) });

const boxOf = (element: Locator) => element.evaluate((found) => found.getBoundingClientRect().toJSON() as DOMRect);

async function picture(page: Page, name: string) {
  const dir = process.env.SCREENSHOTS;
  if (dir) await previewOf(page).screenshot({ path: join(dir, `catalog-${name}.png`) });
}

async function gallery(page: Page, cluster: Cluster) {
  const marked = page.locator("[data-sample]", { has: page.getByText("Placeholder", { exact: true }) });
  const placeholders = table.components.filter(({ family, placeholder }) => family === "places" && placeholder);
  await expect(marked.locator("h3")).toHaveText(placeholders.map(({ name }) => name));
  const sample = page.locator('[data-sample="CalendarWeek"]');
  await sample.getByText("Props and JSON").click();
  await expect(sample.locator("details dl")).toContainText(/range\s*object.*event\.open/s);
  writeFileSync(join(cluster.dir, "tree.json"), await sample.locator("details pre").innerText());
  expect(await cluster.cli("pack", "check-tree", "tree.json")).toContain("the tree is valid");
  await sample.getByRole("button", { name: "Edit in the preview" }).click();
  await expect(control(page, "Concert")).toBeVisible();
  for (const [text, code] of Object.entries({ "[{": "shape", "[]": "root", "[null]": "shape" })) {
    await page.getByLabel("Preview a tree").fill(text);
    await expect(previewOf(page).getByRole("alert")).toContainText(code);
    await expect(control(page, "Concert")).toBeVisible();
  }
  await draw(page, "VideoCall", { titel: "Hello" });
  await expect(previewOf(page)).toContainText(/VideoCall is a placeholder.*no prop “titel”/s);
}

async function availability(page: Page) {
  const slots = { path: "/slots" };
  await paste(page, {
    components: [
      { id: "root", component: "Column", children: ["grid", "send"] },
      { id: "grid", component: "AvailabilityGrid", days: ["Friday", "Saturday", "Sunday"], slots },
      { id: "send", component: "Button", label: "Send", action: { name: "send", context: { slot: { path: "/slots/1" } } } },
    ],
    data: { slots: ["18:00", "19:00", { label: "20:00", busy: ["Sunday"] }] },
  });
  await control(page, "Saturday at 19:00").tap();
  await painted(page, ["Saturday", "19:00"]);
  await expect(previewOf(page).getByRole("button", { pressed: true })).toHaveAccessibleName("Saturday at 19:00");
  await picture(page, "grid");
  await control(page, "Send").tap();
  await raised(page, "send", { slot: { label: "19:00", selected: ["Saturday"] } });

  const keys = ["Shift+Tab", "Shift+Tab", "Space", "ArrowDown", "ArrowRight", "Space", "Home", "Enter"];
  for (const key of keys) await page.keyboard.press(key);
  await painted(page, ["Friday", "20:00"]);
  await control(page, "Sunday at 19:00").dragTo(control(page, "Saturday at 20:00"));
  await painted(page, ["Saturday", "19:00"], ["Sunday", "19:00"], ["Friday", "20:00"], ["Saturday", "20:00"]);

  // In New York the first of these is still on Saturday.
  const days = Array.from({ length: 7 }, (_, i) => `2031-03-0${i + 3}`);
  await draw(page, "AvailabilityGrid", { days, slots: ["2031-03-09T00:00:00Z", "2031-03-04T14:00:00Z"] });
  await control(page, /Tue, Mar 4 at 9:00/).press("ArrowDown");
  await expect(control(page, /Sat, Mar 8 at 7:00/)).toBeFocused();
  await page.keyboard.press("Space");
  await painted(page, ["2031-03-08", "2031-03-09T00:00:00Z"]);
  await picture(page, "grid-dates");

  const many = Array.from({ length: 50 }, (_, i) => String(i));
  await draw(page, "AvailabilityGrid", { days: many, slots: many });
  await expect(previewOf(page)).toContainText("too many days and times");
}

async function records(page: Page) {
  const rows = [{ task: "Hall", assignee: "Mia" }, { task: "Food", assignee: "Mia" }];
  await draw(page, "Table", { rows, selection: "multiple" });
  await previewOf(page).getByRole("checkbox").last().check();
  await expect(previewOf(page).getByRole("checkbox").first()).not.toBeChecked();
  await draw(page, "List", { items: ["Hall", "Food"], selectable: true });
  await control(page, "Select: Food").click();
  await expect(previewOf(page).getByRole("button", { pressed: true })).toHaveAccessibleName("Select: Food");
  const items = [{ title: "Late", start: "2031-03-05T12:00:00Z" }, { title: "Early", start: "2031-03-03T12:00:00Z" }];
  await draw(page, "Timeline", { items, now: "2031-03-04T12:00:00Z" });
  await expect(previewOf(page).getByRole("listitem")).toHaveText([/Early/, /Now/, /Late/]);
  await draw(page, "NumberField", { label: "Guests", max: "8", value: { path: "/guests" } });
  await previewOf(page).getByRole("spinbutton").fill("9");
  await expect(previewOf(page).getByRole("alert")).toHaveText("Enter at most 8.");
}

/** New York's clocks go forward on Sunday, 9 March 2031. */
async function week(page: Page) {
  await draw(page, "CalendarWeek", {
    events: [
      { id: "m", title: "Match", start: "2031-03-09T19:00:00-04:00", end: "2031-03-09T21:00:00-04:00" },
      { title: "Dinner", start: "2031-03-09T20:00:00-04:00", end: "2031-03-10T00:00:00-04:00" },
      { title: "Party", start: "2031-03-07T19:00:00-05:00", end: "2031-03-08T02:00:00-05:00" },
      { title: "Fair", start: "2031-03-04", end: "2031-03-05" },
      { title: "Review", start: "2031-03-11T09:00:00-04:00" },
      { title: "Picnic", start: "2031-02-30" },
    ],
  });
  const names = () => previewOf(page).locator(".day").evaluateAll((days) =>
    days.map((day) => [...day.querySelectorAll(".name")].map(({ textContent }) => textContent).join()));
  await expect.poll(names).toEqual(["", "Fair", "Fair", "", "Party", "Party", "Match,Dinner"]);
  await expect(previewOf(page).getByRole("listitem")).toContainText("Picnic");
  await picture(page, "week-narrow");
  await page.setViewportSize({ width: 1360, height: 860 });
  await control(page, "Match").click();
  await raised(page, "event.open", { value: "m" });
  const [match, dinner] = [await boxOf(control(page, "Match")), await boxOf(control(page, "Dinner"))];
  const seven = await boxOf(previewOf(page).locator(".hours > span", { hasText: /7:00\sPM/ }));
  expect(match.top).toBeCloseTo(seven.top, 0);
  expect(dinner.top).toBeCloseTo(seven.bottom, 0);
  expect(match.right).toBeLessThanOrEqual(dinner.left);
  expect(await violations(page)).toEqual([]);
  await picture(page, "week-wide");
  await control(page, "Next week").click();
  await expect.poll(names).toEqual(["", "Review", "", "", "", "", ""]);
}

test("an author previews trees, whose components do what their names say", async ({ signIn, cluster }) => {
  const page = await signIn("kim", { ...phone, timezoneId: "America/New_York" });
  await page.goto("/#/catalog?family=places");
  await test.step("the gallery marks placeholders, and its JSON can be checked and edited", () => gallery(page, cluster));
  await test.step("a time is chosen by touch, keyboard and mouse", () => availability(page));
  await test.step("tables, lists, timelines and numbers", () => records(page));
  await test.step("events are on their days and at their hours", () => week(page));
});
