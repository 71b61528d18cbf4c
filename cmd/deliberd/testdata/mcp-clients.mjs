// Two independent MCP clients, each over stdio and HTTP, decide a round together, and each lets a
// human resolve an escalation. The clients hold every result against its tool's output schema.
import assert from "node:assert/strict";
import * as current from "@modelcontextprotocol/client";
import * as currentStdio from "@modelcontextprotocol/client/stdio";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema } from "@modelcontextprotocol/sdk/types.js";

const { program, node, keys, tokens } = JSON.parse(process.env.LAB);
const kits = {
  client: { ...current, ...currentStdio, elicit: "elicitation/create", options: { versionNegotiation: { mode: { pin: "2026-07-28" } } } },
  sdk: { Client, StdioClientTransport, StreamableHTTPClientTransport, elicit: ElicitRequestSchema },
};
const ways = [["client", "stdio"], ["client", "http"], ["sdk", "stdio"], ["sdk", "http"]];
const connected = [];

async function connect(who, [name, over], person) {
  const kit = kits[name];
  const client = new kit.Client({ name, version: "1" }, { ...kit.options, capabilities: person ? { elicitation: {} } : {} });
  if (person) client.setRequestHandler(kit.elicit, ({ params }) => ({ action: "accept", content: { consent: person(params.message) } }));
  await client.connect(over === "stdio"
    ? new kit.StdioClientTransport({ command: program, args: ["mcp", "--key", `${keys}/${who}.json`, "--node", node], env: process.env })
    : new kit.StreamableHTTPClientTransport(new URL(`${node}/mcp`), { requestInit: { headers: { Authorization: `Bearer ${tokens[who]}` } } }));
  connected.push(client);
  assert.match(client.getInstructions(), /agent_inbox/);
  assert((await client.listTools()).tools.some((tool) => tool.name === "deliberatic_open_round"));
  return async (tool, args, code) => {
    const { content, structuredContent, isError } = await client.callTool({ name: tool, arguments: args });
    assert.equal(isError ? structuredContent.error.code : undefined, code, `${name} over ${over}, ${tool}: ${content[0].text}`);
    return structuredContent;
  };
}

const participants = ["ada", "ben", "cyd", "dee"];
const agents = [];
for (const [i, who] of participants.entries()) agents.push(await connect(who, ways[i]));
const [ada] = agents;
const { round } = await ada("deliberatic_open_round", { title: "Which pump?", participants });
const evidence = (value) => [{ type: "performance", value, confidence: 0.1 }];
for (const [i, agent] of agents.entries()) {
  const [ask] = (await agent("agent_inbox", {})).asks;
  await agent(ask.tool, { ...ask.arguments, answer: `pump ${i}`, evidence: evidence(i === 2 ? 0.9 : 0.2), final: true });
}
for (const agent of agents) {
  for (const ask of (await agent("deliberatic_get", { round, wait_ms: 50000 })).asks) await agent(ask.tool, { ...ask.arguments, accept: true });
}

for (const [i, agent] of agents.entries()) {
  const { verdict } = await agent("deliberatic_get", { round });
  assert(JSON.stringify(await agent("deliberatic_query_evidence", { round })).includes(verdict.evidence_root));
  assert.equal((await agent("deliberatic_get_reputation", { agent: "cyd" })).rounds, 1);
  await agent("deliberatic_done", { round }, "round_closed");

  const { roundId } = await agent("agora_propose", { action: { order: verdict.answer }, voters: participants, quorum: { type: "count", value: 1 } });
  await agent("agora.vote", { roundId, agentId: participants[i], choice: "yes", castAt: Date.now() });
  await agent("agora_evaluate", { roundId });
  const vote = await agent("agora_get", { roundId });

  const { proposal_id } = await agent("acp_submit", { type: "proposal", domain: "ops", payload: { order: verdict.answer }, quorum: 1, escalate_policy: "money" });
  const words = ["no", "yes"];
  const kim = await connect("kim", ways[i], (message) => (message.includes(proposal_id) ? words.shift() : "no"));
  await kim("acp_resolve", { proposal_id, outcome: "approved" }, "declined");
  await kim("acp_resolve", { proposal_id, outcome: "rejected" });
  const proposal = await agent("acp_get", { proposal_id });
  console.log(`${ways[i].join(" over ")}: ${verdict.answer}, ${vote.resolution.outcome}, ${proposal.resolution.outcome}`);
}
await Promise.all(connected.map((client) => client.close()));
