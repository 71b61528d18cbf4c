// People who use rooms in browsers of their own, and know nothing but the page.
import { readFileSync } from "node:fs";
import type { BrowserContextOptions, Page } from "@playwright/test";
import ICAL from "ical.js";
import { Cluster } from "./cluster.js";
import { button, expect, test as base, watchProblems } from "./fixtures.js";

/** Copies every response that the page reads, also a stream that never ends, to window.received. */
function tapFetch() {
  const original = fetch;
  const { received } = window as unknown as { received: (id: number, text: string) => Promise<void> };
  window.fetch = async (...args) => {
    const response = await original(...args);
    const [id, reader] = [Math.random(), response.clone().body?.pipeThrough(new TextDecoderStream()).getReader()];
    const copy = async () => {
      for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) await received(id, chunk.value);
    };
    copy().catch(() => undefined); // the page aborts its streams
    return response;
  };
}

export class Visitor {
  /** A private value that only this visitor may ever get back. */
  readonly canary: string;
  readonly urls: string[] = [];
  readonly responses = new Map<number, string>();
  /** The link of the room that this visitor has gathered. */
  invitation = "";

  constructor(readonly name: string, readonly page: Page, readonly node: string) {
    this.canary = `canary-${name.replace(/\W/g, "").toLowerCase()}-quokka`;
  }

  get traffic() {
    return [...this.responses.values()].join("\n");
  }

  get phase() {
    return this.page.getByRole("list", { name: "Progress" }).locator("[aria-current]");
  }

  get status() {
    return this.page.locator(".for-you");
  }

  get form() {
    return this.page.getByRole("form", { name: "Your answer" });
  }

  get when() {
    return this.card("The plan").locator(".when");
  }

  get summary() {
    return this.field("Summary");
  }

  job(name: string) {
    return this.card("The plan").getByRole("listitem", { name });
  }

  /** The field whose label begins with these words. */
  field(label: string) {
    return this.page.getByLabel(new RegExp(`^\\s*${label}`));
  }

  async fill(values: Record<string, string>) {
    for (const [label, value] of Object.entries(values)) await this.field(label).fill(value);
  }

  card(title: string | RegExp) {
    return this.page.locator("section.card").filter({ has: this.page.getByRole("heading", { name: title, exact: true, level: 2 }) });
  }

  unfold(title: string) {
    return this.page.locator("summary", { hasText: title }).first().click();
  }

  token() {
    return this.page.evaluate(() => (JSON.parse(localStorage.getItem(`deliberd.seat.${location.hash.slice("#/room/".length)}`) ?? "") as { token: string }).token);
  }

  /** Opens the form of a new room. */
  async open() {
    await this.page.goto(`${this.node}/#/rooms`);
    await expect(button(this.page, "Start the room")).toBeVisible();
  }

  /** Fills in that form from a sentence. */
  async draft(goal: string) {
    await this.open();
    const sentence = this.page.getByLabel("What do you want to do together?");
    if (!(await sentence.isVisible())) await this.unfold("Shortcut");
    await sentence.fill(goal);
    await button(this.page, "Fill in the form").click();
    await expect(this.page.getByText("The form is filled in")).toBeVisible();
  }

  /** Gives the visitor's name, and takes a seat with the button. */
  async enter(label: "Start the room" | "Join the room", name = this.name) {
    await this.page.getByLabel("Your name").fill(name);
    await button(this.page, label).click();
    await expect(this.phase).toBeVisible();
  }

  /** Starts the drafted room, and has the guests join by its link. Returns everybody. */
  async gather(guests: Visitor[]) {
    await this.enter("Start the room");
    this.invitation = await this.field("Link to the room").inputValue();
    for (const guest of guests) {
      await guest.page.goto(this.invitation);
      await guest.enter("Join the room");
    }
    return [this, ...guests];
  }

  pollRow(name: RegExp) {
    return this.card("The plan").getByRole("row", { name });
  }

  /** Chooses an answer about one time. */
  mark(about: string | RegExp, name: string) {
    return this.form.getByRole("group", { name: about }).getByRole("radio", { name, exact: true }).check();
  }

  /** The box by which the form signs up for a job. */
  signUp(job: string) {
    return this.form.getByRole("group", { name: job }).getByRole("checkbox");
  }

  /**
   * Says yes to every time, answers a pack's questions with their first options or the canary, and signs up
   * for some jobs. Unless they are counted in, they will agree to each plan in person.
   */
  async answer(wants: Record<string, "I'll do it"> = {}, { countMeIn = false } = {}) {
    await expect(this.form).toBeVisible();
    for (const yes of await this.form.locator(".time").getByLabel("Yes").all()) await yes.check();
    if (!countMeIn) await this.field("Count me in").uncheck();
    for (const question of await this.form.locator("fieldset.question").all()) {
      const isPublic = await question.getByText("Everybody sees this").isVisible();
      for (const box of (await question.getByRole("checkbox").all()).slice(0, 2)) await box.check();
      for (const radio of (await question.getByRole("radio").all()).slice(0, 1)) await radio.check();
      for (const input of await question.getByRole("textbox").all()) await input.fill(isPublic ? "Lisbon" : this.canary);
    }
    for (const name of Object.keys(wants)) await this.signUp(name).check();
    await this.send();
  }

  async send() {
    await button(this.page, "Send my answer").click();
    await expect(this.form).toHaveCount(0);
  }

  async change(what: string) {
    await button(this.page, /^(Change something|Not this plan|None of these)$/).click();
    await button(this.page, what).click();
  }

  /** Takes a free place in the plan. */
  async take(job: string) {
    await this.job(job).getByRole("button", { name: "I'll do it" }).click();
    await expect(this.job(job)).toContainText("(you)");
  }

  async changeJob(job: string, name: string) {
    await this.job(job).getByRole("button", { name: "Change", exact: true }).click();
    await this.job(job).getByRole("button", { name }).click();
  }

  /** Writes the note of one of the visitor's jobs, and waits until the plan has it. */
  async note(job: string, words: string, name = "Share the note") {
    const form = this.page.getByRole("form", { name: job });
    await form.getByRole("textbox").fill(words);
    await form.getByRole("button", { name }).click();
    await expect(this.job(job).locator(".result")).toHaveText(words ? [words] : []);
  }

  async manage(name: string, step: string, before?: () => Promise<void>) {
    await this.card("People").getByRole("listitem", { name }).getByRole("button", { name: "Options" }).click();
    await before?.();
    await button(this.page, step).click();
  }

  async addResource(name: string, job: string) {
    await this.unfold("Add something to book");
    const form = this.page.getByRole("form", { name: "New resource" });
    await form.getByLabel("Name of the resource").fill(name);
    await form.getByRole("checkbox", { name: job }).check();
    await button(this.page, "Add the resource").click();
    await button(this.page, "Approve it").click();
    await expect(this.page.getByRole("group", { name })).toContainText("In use");
  }

  async download(label: string) {
    const [file] = await Promise.all([this.page.waitForEvent("download"), button(this.page, label).click()]);
    return readFileSync(await file.path(), "utf8");
  }

  async calendar() {
    return ICAL.Component.fromString(await this.download("Add to calendar")).getAllSubcomponents("vevent");
  }

  async calendarEntry() {
    return new ICAL.Event((await this.calendar())[0]);
  }

  async say(words: string) {
    await this.page.getByLabel("Message to the room").fill(words);
    await button(this.page, "Send").click();
  }
}

/** Has everybody press a button whenever they are offered it, until the condition holds. Of several plans they take the first. */
export async function pressUntil(visitors: Visitor[], name: string | RegExp, done: () => Promise<boolean>) {
  const round = async () => {
    for (const { page } of visitors) {
      // The button can go at any moment, because another person's answer ends the request.
      await page.getByRole("button", { name, exact: true }).evaluateAll((buttons: HTMLButtonElement[]) => buttons.find((one) => !one.closest(".plan + .plan"))?.click());
    }
    return done();
  };
  await expect.poll(round, { intervals: [250], timeout: Number(process.env.PATIENCE ?? 180_000), message: `pressing ${String(name)}` }).toBe(true);
}

/** Everybody says yes to all that they are asked, until the plan is agreed and the first one's summary matches. */
export function agree(visitors: Visitor[], summary = /./) {
  const settled = async (one: Visitor) => /The plan is agreed/.test(await one.status.innerText());
  const matches = async () => summary.test((await visitors[0]?.summary.evaluateAll((all: HTMLTextAreaElement[]) => all[0]?.value)) ?? "");
  return pressUntil(visitors, "I agree", async () => (await matches()) && (await Promise.all(visitors.map(settled))).every(Boolean));
}

interface Fixtures {
  /** The nodes' settings, as environment variables. Local visitors may start rooms unless these say otherwise. */
  settings: Record<string, string>;
  visit: (name: string, node?: string, options?: BrowserContextOptions) => Promise<Visitor>;
}

/** Its cluster has no registered people. The test fails on an exception or a CSP violation in a visitor's page. */
export const test = base.extend<Fixtures>({
  settings: [{}, { option: true }],

  async cluster({ voters, settings }, use) {
    const cluster = new Cluster();
    try {
      await cluster.start(voters, { DELIBERD_COALITION_START: "local", ...settings });
      await use(cluster);
    } finally {
      await cluster.stop();
    }
  },

  async visit({ browser, cluster }, use) {
    const visitors: Visitor[] = [];
    const problems: string[] = [];
    await use(async (name, node = cluster.url, options = {}) => {
      const visitor = new Visitor(name, await (await browser.newContext(options)).newPage(), node);
      const { page, responses } = visitor;
      visitors.push(visitor);
      watchProblems(page, problems);
      page.on("dialog", (dialog) => void dialog.accept());
      page.on("request", (request) => visitor.urls.push(request.url()));
      await page.exposeFunction("received", (id: number, text: string) => void responses.set(id, (responses.get(id) ?? "") + text));
      await page.addInitScript(tapFetch);
      return visitor;
    });
    await Promise.all(visitors.map(({ page }) => page.context().close()));
    expect(problems).toEqual([]);
  },
});
