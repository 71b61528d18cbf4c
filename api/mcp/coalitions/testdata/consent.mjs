// Joins a Coalition with one of MCP's two npm clients. Its person declines once, then accepts the charter.
import assert from "node:assert/strict";

const [library, url, token, invite] = process.argv.slice(1);
const { Client, StreamableHTTPClientTransport, ElicitRequestSchema } =
  library === "client"
    ? { ...(await import("@modelcontextprotocol/client")), ElicitRequestSchema: "elicitation/create" }
    : {
        ...(await import("@modelcontextprotocol/sdk/client/index.js")),
        ...(await import("@modelcontextprotocol/sdk/client/streamableHttp.js")),
        ...(await import("@modelcontextprotocol/sdk/types.js")),
      };

const answers = [{ action: "decline" }, { action: "accept", content: { consent: "yes" } }];
const client = new Client({ name: "consent", version: "1" }, { capabilities: { elicitation: { form: {} } }, versionNegotiation: { mode: "auto" } });
client.setRequestHandler(ElicitRequestSchema, ({ params }) => {
  assert.match(params.message, /Hold the fair.*revision 1/s);
  return answers.shift();
});
const transport = new StreamableHTTPClientTransport(new URL(url), { requestInit: { headers: { Authorization: `Bearer ${token}` } } });
await client.connect(transport);
const call = async (name, args) => (await client.callTool({ name, arguments: args })).structuredContent;

assert.equal((await client.listTools()).tools.length, 17);
assert.equal((await client.listResourceTemplates()).resourceTemplates.length, 4);
const { coalition_id } = await call("join_coalition", { invite });
const [{ subject }] = (await call("pending_questions", { coalition_id })).decisions;
assert.equal((await call("decide", { coalition_id, subject, choice: subject.id, consent: true })).error.code, "undecided");
assert.equal((await call("accept_charter", { coalition_id })).consent, true);
assert.deepEqual(answers, []);
const log = await client.readResource({ uri: `coalition://${coalition_id}/log?since=2` });
assert.equal(JSON.parse(log.contents[0].text).entries[0].type, "coalition.decide");
console.log("spoke", transport.protocolVersion);
await client.close();
