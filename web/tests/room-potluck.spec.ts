// Guests answer once and close the tab. They take turns in one browser, which forgets each of them.
import { inspect, pictures } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { test, type Visitor } from "./visitors.js";

/** Opens the room's link for a new guest, or their own for one who returns, and counts the visit. */
class Guests {
  readonly visits: Record<string, number> = {};
  private links: Record<string, string> = {};

  constructor(private browser: Visitor, private invitation: string) {}

  async visit(name: string, act: (guest: Visitor) => Promise<unknown>) {
    const { browser, browser: { page } } = this;
    this.visits[name] = (this.visits[name] ?? 0) + 1;
    await page.goto(this.links[name] ?? this.invitation);
    if (!this.links[name]) await browser.enter("Join the room", name);
    this.links[name] = await browser.field("Your own link").inputValue();
    await act(browser);
    await page.getByRole("link", { name: "Rooms" }).click();
    await expect(browser.phase).toHaveCount(0);
    await page.evaluate(() => localStorage.clear());
  }
}

const look = async ({ page }: Visitor, name: string) => pictures && inspect(page, `room-potluck-${name}`);

test("in a potluck of twelve with a No, a silent guest and a latecomer, nobody needs a second visit", async ({ visit }) => {
  const day = dayIn(14);
  const mia = await visit("Mia", undefined, phone);
  const browser = await visit("Guest", undefined, phone);
  await mia.draft(`Team potluck on ${day.english} at 1pm`);
  await mia.fill({ People: "12", Place: "Roof terrace", Jobs: "3x Main\n2x Salad\n2x Dessert\nDrinks\nPlates" });
  await mia.gather([]);
  await mia.answer({ Main: "I'll do it" }, { countMeIn: true });
  await look(mia, "inviting");
  const miasPage = mia.page.url();
  await mia.page.goto("about:blank");
  const guests = new Guests(browser, mia.invitation);

  await test.step("each guest answers in their first visit", async () => {
    const signUps = { Ada: "Main", Ben: "Main", Cleo: "Salad", Dev: "Salad", Eli: "Dessert", Fay: "Dessert" };
    for (const [name, job] of Object.entries(signUps)) {
      await guests.visit(name, (guest) => guest.answer({ [job]: "I'll do it" }, { countMeIn: true }));
    }
    await guests.visit("Gus", (guest) => guest.answer({ Drinks: "I'll do it" }, { countMeIn: true }));
    await guests.visit("Hana", (guest) => guest.answer({}, { countMeIn: true }));
    await guests.visit("Ivo", async (guest) => {
      await guest.form.getByRole("radio", { name: "No", exact: true }).check();
      await expect(guest.form.getByRole("group", { name: "Drinks" })).toBeHidden();
      await look(guest, "no");
      await guest.send();
    });
    await guests.visit("Jun", async (guest) => {
      await expect(guest.when).toHaveText(day.at("1:00 PM"));
      await expect(guest.form.getByRole("group", { name: "Main" })).toContainText(/Mia.*Ada.*Ben/s);
      await expect(guest.signUp("Main")).toHaveCount(0);
      await expect(guest.field("Count me in")).toBeChecked();
      await inspect(guest.page, "room-potluck-answer");
    });
  });

  await test.step("the plan waits for nobody", async () => {
    await mia.page.goto(miasPage);
    await button(mia.page, "Plan now").click();
    await expect(mia.status).toContainText("The plan is agreed");
  });

  await test.step("the latecomer reads the event at its link, and takes the last place", async () => {
    await browser.page.goto(mia.invitation);
    await expect(browser.card("You are invited")).toContainText(/9 coming.*Roof terrace.*Plates\s*Nobody yet/s);
    await expect(browser.card("You are invited")).not.toContainText("Ada");
    await look(browser, "link");
    await guests.visit("Kit", async (guest) => {
      await guest.answer({ Plates: "I'll do it" }, { countMeIn: true });
      expect((await guest.calendarEntry()).location).toBe("Roof terrace");
    });
  });

  await expect.poll(async () => (await mia.summary.inputValue()).split("\n").slice(2)).toEqual([
    "Where: Roof terrace",
    expect.stringMatching(/^Note from the invitation: /),
    "Coming: Mia, Ada, Ben, Cleo, Dev, Eli, Fay, Gus, Hana, Kit",
    "Cannot come: Ivo",
    "No answer yet: Jun",
    "",
    "- Main: Mia, Ada, Ben",
    "- Salad: Cleo, Dev",
    "- Dessert: Eli, Fay",
    "- Drinks: Gus",
    "- Plates: Kit",
  ]);
  await expect(mia.status).toHaveText("The plan is agreed.");
  await look(mia, "agreed");
  expect(Object.keys(guests.visits)).toHaveLength(11);
  expect(Object.entries(guests.visits).filter(([, visits]) => visits > 1)).toEqual([]);
});
