// A person in the console, for the Go tests with real coding agents. It signs in with the link in its
// argument, and then answers one request for each line of input: "Approve TEXT" or "Reject TEXT".
import { execFileSync } from "node:child_process";
import { createInterface } from "node:readline";
import { chromium } from "@playwright/test";

const executablePath = process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium || command -v chromium-browser || command -v google-chrome"], { encoding: "utf8" }).trim();
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu"] });
const page = await browser.newPage({ viewport: { width: 1360, height: 860 } });
page.setDefaultTimeout(180_000);
await page.goto(process.argv[2]);
await page.getByRole("button", { name: "Sign in" }).click();
await page.getByRole("heading", { name: "Inbox" }).waitFor();
console.log("signed in");

for await (const line of createInterface({ input: process.stdin })) {
  const [answer, text] = line.split(" ");
  await page.getByRole("list", { name: "Requests" }).getByRole("link").filter({ hasText: text }).click();
  await page.getByRole("region", { name: "Selected request" }).getByText(text).first().waitFor();
  await page.getByLabel("Reason").fill("kim says so");
  await page.getByRole("button", { name: answer, exact: true }).click();
  console.log("answered");
}
await browser.close();
