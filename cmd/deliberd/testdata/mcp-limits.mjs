// What npm's MCP SDK needs of a server beyond plain calls: progress, cancellation, pages, and errors under the call's id.
import assert from "node:assert/strict";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema } from "@modelcontextprotocol/sdk/types.js";

const { program, node, keys, tokens } = JSON.parse(process.env.LAB);

async function connect(who, over, tools, person) {
  const client = new Client({ name: "sdk", version: "1" }, { capabilities: person ? { elicitation: {} } : {} });
  if (person) client.setRequestHandler(ElicitRequestSchema, async () => ({ action: "accept", content: { consent: await person } }));
  await client.connect(over === "stdio"
    ? new StdioClientTransport({ command: program, args: ["mcp", "--tools", tools, "--key", `${keys}/${who}.json`, "--node", node], env: process.env })
    : new StreamableHTTPClientTransport(new URL(`${node}/mcp?tools=${tools}`), { requestInit: { headers: { Authorization: `Bearer ${tokens[who]}` } } }));
  client.call = async (name, args, options) => {
    const result = await client.callTool({ name, arguments: args }, undefined, options);
    assert(!result.isError, `${name} over ${over}: ${result.content[0].text}`);
    return result;
  };
  return client;
}

for (const over of ["stdio", "http"]) {
  // The person answers only once the client has seen progress.
  let answer;
  const kim = await connect("kim", over, "core", new Promise((resolve) => (answer = resolve)));
  assert.equal((await kim.listTools()).tools.length, 25);
  await kim.call("acp_submit", { type: "observation", domain: "ops.größe", payload: { n: 3 } }, { onprogress: () => answer("yes"), resetTimeoutOnProgress: true });

  // Each of 32 calls is known to run when it reports progress. All are cancelled, and their slots are free again.
  const ada = await connect("ada", over, "core,bounce");
  await ada.listTools();
  const { version } = (await ada.call("agent_inbox", {})).structuredContent;
  const stop = Array.from({ length: 32 }, () => new AbortController());
  const calls = [];
  await Promise.all(stop.map(({ signal }) => new Promise((onprogress) => calls.push(ada.call("agent_inbox", { wait_ms: 50000, version }, { signal, onprogress })))));
  for (const controller of stop) controller.abort();
  for (const { status } of await Promise.allSettled(calls)) assert.equal(status, "rejected");
  for (let tries = 1; !(await ada.call("agent_whoami", {}).catch((error) => assert(tries < 20, error))); tries++);

  const document = `${"A clause of the contract.\n".repeat(3800)}The end.`;
  const { run } = (await ada.call("bounce_start", { document, agents: ["ben", "cyd"], passes: 2 })).structuredContent;
  const [, pages] = (await ada.call("bounce_get", { run })).content[0].text.match(/"text_page": 1 to (\d+)/);
  let text = "";
  for (let page = 1; page <= pages; page++) text += (await ada.call("bounce_get", { run, text_page: page })).content[0].text;
  assert(text.includes("The end.") && text.length > document.length);

  await assert.rejects(ada.call("bounce_start", { document: "x".repeat(1_200_000), agents: ["ben", "cyd"] }), /more than 1048576 bytes|too_large/);
  await Promise.all([kim.close(), ada.close()]);
  console.log(`${over}: done`);
}
