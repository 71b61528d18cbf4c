import { test as base, expect, type BrowserContextOptions, type Page } from "@playwright/test";
import { Cluster } from "./cluster.js";

interface Fixtures {
  /** How many voters the test's cluster has. */
  voters: number;
  /** Settings of its nodes, as environment variables. */
  environment: Record<string, string>;
  /** A new cluster with the agents ada, ben and cyd, and the people kim and lee. */
  cluster: Cluster;
  /** Enrols a new browser, and returns its page at the inbox. The test fails on an exception or a CSP violation in it. */
  signIn: (person: string, options?: BrowserContextOptions & { node?: string }) => Promise<Page>;
}

export const phone = { viewport: { width: 390, height: 800 }, hasTouch: true, isMobile: true };

/** Collects a page's exceptions and CSP violations. */
export function watchProblems(page: Page, problems: string[]) {
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("console", (message) => /Content Security Policy|Trusted/.test(message.text()) && problems.push(message.text()));
}

export const test = base.extend<Fixtures>({
  voters: [1, { option: true }],
  environment: [{}, { option: true }],

  async cluster({ voters, environment }, use) {
    const cluster = new Cluster();
    try {
      await cluster.start(voters, environment);
      await Promise.all([cluster.register("agent", "ada", "ben", "cyd"), cluster.register("human", "kim", "lee")]);
      await use(cluster);
    } finally {
      await cluster.stop();
    }
  },

  async signIn({ browser, cluster }, use) {
    const pages: Page[] = [];
    const problems: string[] = [];
    await use(async (person, { node = cluster.url, ...options } = {}) => {
      const page = await (await browser.newContext({ ...options, baseURL: node })).newPage();
      pages.push(page);
      watchProblems(page, problems);
      await page.goto((await cluster.cli("console", "--as", person, "--no-open", "--node", node)).trim());
      await Promise.all([page.waitForResponse("**/events"), page.getByRole("button", { name: "Sign in" }).click()]);
      await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
      return page;
    });
    // A forged response may still be under way, and would fail when its context closes.
    const open = pages.filter((page) => !page.isClosed());
    await Promise.all(open.map((page) => page.unrouteAll({ behavior: "ignoreErrors" })));
    await Promise.all(pages.map((page) => page.context().close()));
    expect(problems).toEqual([]);
  },
});

export { expect };

export const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });

export const verified = (page: Page) => page.getByText("Verified", { exact: true });

export const standing = (page: Page) => page.locator(".standing");

export const openDetails = (page: Page) => page.getByText("Technical details").click();

/** Plays a node that changes the results of one method. */
export async function forge<T>(page: Page, method: string, change: (result: T) => unknown) {
  await page.route("**/rpc", async (route) => {
    if ((route.request().postDataJSON() as { method: string }).method !== method) return route.fallback();
    const reply = (await (await route.fetch()).json()) as { result: T };
    await change(reply.result);
    return route.fulfill({ json: reply });
  });
}
