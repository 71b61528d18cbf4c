// The npm MCP client edits a file through `deliberd gate init`'s configuration and the npm
// filesystem server. It times out and retries until a person has approved.
//
//   NPM_PREFIX=DIR node approval.mjs DELIBERD WORKDIR PORT [browser]
//
// With "browser", the client keeps its default timeout of 60 s, and the person approves in
// Chromium after 90 s. Otherwise the person approves on the command line after two timeouts.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const [program, dir, port, mode] = process.argv.slice(2);
const prefix = process.env.NPM_PREFIX;
const require = createRequire(join(prefix, "index.js"));
const { Client } = require("@modelcontextprotocol/sdk/client/index.js");
const { StdioClientTransport } = require("@modelcontextprotocol/sdk/client/stdio.js");
const { ErrorCode } = require("@modelcontextprotocol/sdk/types.js");

const env = { HOME: join(dir, "home"), PATH: process.env.PATH, USER: "kim" };
const deliberd = (...args) => JSON.parse(execFileSync(program, ["--json", "--timeout", "2m", ...args], { cwd: dir, env }));
const file = join(dir, "files", "count.txt");
mkdirSync(join(dir, "files"));
writeFileSync(file, "count:");

async function until(holds) {
  while (!holds()) await sleep(100);
}

async function onCommandLine(agent, setup) {
  await until(() => agent.timeouts >= 2 && steps(setup, "resumed") >= 1);
  const { asks } = deliberd("inbox");
  assert.deepEqual(asks.map((ask) => [ask.call.tool, ask.call.arguments.path]), [["edit_file", file]]);
  agent.options = { timeout: 120_000 }; // on a busy machine, an attempt must not end while it is executed
  await until(() => agent.waitsWith === agent.options);
  deliberd("acp", "resolve", asks[0].subject, "approved");
}

async function inBrowser(agent, setup) {
  const due = sleep(90_000);
  const browser = await require("playwright-core").chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium" });
  try {
    const page = await browser.newPage();
    await page.goto(setup.console.url);
    await page.getByRole("button", { name: "Sign in", exact: true }).click();
    await due;
    assert.equal(agent.timeouts, 1);
    const rows = page.getByRole("list", { name: "Requests" }).getByRole("listitem");
    assert.equal(await rows.count(), 1);
    assert.match(await rows.textContent(), /edit_file/);
    await page.getByRole("button", { name: /^Approve/ }).click();
    await until(() => agent.result);
  } finally {
    await browser.close();
  }
}

const steps = (setup, step) => readFileSync(setup.policy.replace(/yaml$/, "audit.jsonl"), "utf8").split(`"step":"${step}"`).length - 1;

// Each execution of this edit leaves one mark.
async function retry(client, agent) {
  while (!agent.result) {
    agent.waitsWith = agent.options;
    try {
      agent.result = await client.callTool({ name: "edit_file", arguments: { path: file, edits: [{ oldText: "count:", newText: "count:+" }] } }, undefined, agent.options);
    } catch (error) {
      if (error.code !== ErrorCode.RequestTimeout) throw error;
      agent.timeouts++;
    }
  }
}

const client = new Client({ name: "agent", version: "1" });
const setup = deliberd("gate", "init", "--http", `127.0.0.1:${port}`, "--", join(prefix, "node_modules/.bin/mcp-server-filesystem"), "files");
try {
  const [entry] = Object.values(setup.client_config.mcpServers);
  await client.connect(new StdioClientTransport({ ...entry, cwd: "/" }));
  assert.equal((await client.callTool({ name: "read_text_file", arguments: { path: file } })).content[0].text, "count:");

  const agent = { timeouts: 0, options: mode === "browser" ? undefined : { timeout: 1000 } };
  const began = Date.now();
  await Promise.all([retry(client, agent), (mode === "browser" ? inBrowser : onCommandLine)(agent, setup)]);
  assert.equal(agent.result._meta["deliberd/decision"].outcome, "approved by kim");
  assert.equal(readFileSync(file, "utf8"), "count:+");
  assert.equal(steps(setup, "proposed"), 1);
  assert.deepEqual(deliberd("inbox").asks, []);
  console.log(`one row, one write, ${agent.timeouts} timeouts, ${Math.round((Date.now() - began) / 1000)} s`);
} finally {
  await client.close();
  deliberd("gate", "stop");
}
