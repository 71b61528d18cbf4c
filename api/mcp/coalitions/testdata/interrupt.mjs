// Follows the feed with the stock AG-UI client, and says yes to the open consent requests
// with a second one. Prints what both saw.
import { buildResumeArray, HttpAgent } from "@ag-ui/client";

const [node, token] = process.argv.slice(2);
const connect = (path) => new HttpAgent({ url: node + path, headers: { Authorization: `Bearer ${token}` } });
const [feed, agent] = [connect("/v1/feed"), connect("/v1/agent")];
const [drawn, redrawn] = [deferred(), deferred()];
function deferred() {
  let resolve;
  return { promise: new Promise((r) => (resolve = r)), resolve };
}
void feed.runAgent({}, { onActivitySnapshotEvent: ({ event }) => void (JSON.stringify(event).includes("ConsentCard") ? drawn : redrawn).resolve() });
await drawn.promise;

await agent.runAgent();
const asked = agent.pendingInterrupts.map(({ id }) => id);
const answers = Object.fromEntries(asked.map((id) => [id, { status: "resolved", payload: { consent: true } }]));
await agent.runAgent({ resume: buildResumeArray(agent.pendingInterrupts, answers) });
await redrawn.promise;

const decided = Object.values(feed.state.events).find((e) => e.payload.subject?.kind === "plan").payload;
const report = { asked, open: agent.pendingInterrupts, texts: agent.messages.map((m) => m.content), decided };
process.stdout.write(JSON.stringify(report), () => process.exit(0));
