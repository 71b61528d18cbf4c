import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, type Frame, type Page } from "@playwright/test";
import type axe from "axe-core";

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** What axe finds in a page or a frame. */
export async function violations(page: Page | Frame, options: axe.RunOptions = { rules: { "target-size": { enabled: true } } }) {
  if (await page.evaluate(() => !("axe" in window))) await page.evaluate(axeSource);
  return page.evaluate(async (given) => {
    const found = await (window as unknown as { axe: typeof axe }).axe.run({ ...given, preload: false, resultTypes: ["violations"] });
    return found.violations.flatMap((v) => v.nodes.map((node) => `${v.id}: ${node.html.slice(0, 200)} ${node.failureSummary}`));
  }, options);
}

async function scroll(page: Page, to: number) {
  await page.evaluate((top) => {
    scrollTo({ top, behavior: "instant" });
  }, to);
}

/** The directory for a picture of each screen, if one is wanted. */
export const pictures = process.env.SCREENSHOTS;

/** Checks what the page shows now, in light and in dark. Only the rules about colour can differ between the two. */
export async function inspect(page: Page, name: string) {
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    const options = colorScheme === "dark" ? { runOnly: ["color-contrast", "link-in-text-block"] } : { rules: { "target-size": { enabled: true } } };
    // axe caches styles while it runs, so a button that is enabled meanwhile can fail once. A real violation stays.
    // So can a link that lies half under a fixed bar until the page is scrolled.
    let found = await violations(page, options);
    for (let again = 1; again <= 3 && found.length > 0; again++) {
      const top = await page.evaluate(() => scrollY);
      await scroll(page, top + 16 * again);
      found = await violations(page, options);
      await scroll(page, top);
    }
    expect.soft(found, `${name}, ${colorScheme}`).toEqual([]);
    if (pictures) await page.screenshot({ path: join(pictures, `${name}-${page.viewportSize()?.width}-${colorScheme}.png`), fullPage: !name.startsWith("inbox"), caret: "initial" });
  }
  expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), `${name} fits the screen`).toBeLessThanOrEqual(page.viewportSize()?.width ?? 0);
}
