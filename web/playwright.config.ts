import { execFileSync } from "node:child_process";
import { defineConfig } from "@playwright/test";

export default defineConfig({
  testDir: "tests",
  globalSetup: "./tests/setup.ts",
  workers: Number(process.env.WORKERS ?? 2),
  forbidOnly: true,
  reporter: "list",
  // Tests wait on conditions. The limits only end a test that hangs, also on a busy machine.
  timeout: 900_000,
  expect: { timeout: Number(process.env.PATIENCE ?? 60_000) },
  use: {
    actionTimeout: Number(process.env.PATIENCE ?? 60_000),
    viewport: { width: 1360, height: 860 },
    locale: "en-US",
    screenshot: "only-on-failure",
    launchOptions: {
      executablePath: process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium || command -v chromium-browser || command -v google-chrome"], { encoding: "utf8" }).trim(),
      args: ["--disable-gpu", "--disable-quic", "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"],
    },
  },
});
