// People who use rooms in browsers of their own, and know nothing but the page.
import type { BrowserContextOptions, Page } from "@playwright/test";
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

  constructor(readonly name: string, readonly page: Page, readonly node: string) {
    this.canary = `canary-${name.replace(/\W/g, "").toLowerCase()}-quokka`;
  }

  get traffic() {
    return [...this.responses.values()].join("\n");
  }

  get phase() {
    return this.page.getByRole("list", { name: "Progress" }).locator("[aria-current]");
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

  async draft(goal: string) {
    await this.page.goto(`${this.node}/#/rooms`);
    await this.page.getByLabel("What do you want to do together?").fill(goal);
    await button(this.page, "Draft the room").click();
    await expect(button(this.page, "Start the room")).toBeVisible();
  }

  /** Gives the visitor's name, and takes a seat with the button. */
  async enter(label: "Start the room" | "Join the room") {
    await this.page.getByLabel("Your name").fill(this.name);
    await button(this.page, label).click();
    await expect(this.phase).toBeVisible();
  }

  /** Answers each open question: with the first two options, the canary, or a number. */
  async answerQuestions() {
    const forms = this.page.locator("form.question");
    await expect(forms.first()).toBeVisible();
    for (let left = await forms.count(); left > 0; left--) {
      const form = forms.first();
      const isPublic = await form.getByText("Everybody sees this").isVisible();
      for (const box of (await form.getByRole("checkbox").all()).slice(0, 2)) await box.check();
      for (const radio of (await form.getByRole("radio").all()).slice(0, 1)) await radio.check();
      for (const input of await form.getByRole("textbox").all()) await input.fill(isPublic ? "Lisbon" : this.canary);
      for (const input of await form.getByRole("spinbutton").all()) await input.fill((await input.getAttribute("max")) ?? "4");
      await form.getByRole("button", { name: "Save" }).click();
      await expect(forms).toHaveCount(left - 1);
    }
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
  await expect.poll(round, { intervals: [500], timeout: 180_000, message: `pressing ${String(name)}` }).toBe(true);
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
      page.on("request", (request) => visitor.urls.push(request.url()));
      await page.exposeFunction("received", (id: number, text: string) => void responses.set(id, (responses.get(id) ?? "") + text));
      await page.addInitScript(tapFetch);
      return visitor;
    });
    await Promise.all(visitors.map(({ page }) => page.context().close()));
    expect(problems).toEqual([]);
  },
});
