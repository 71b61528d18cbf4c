// Follows a feed with the stock AG-UI client. Prints one line for the start of the run and
// one for each state, and exits once the state has the given number of events.
import { HttpAgent } from "@ag-ui/client";

const [url, token, count] = process.argv.slice(2);
const agent = new HttpAgent({ url, threadId: "thread-7", headers: { Authorization: `Bearer ${token}` } });
await agent.runAgent({ runId: "run-9" }, {
  onRunStartedEvent: ({ event }) => console.log(`${event.threadId} ${event.runId}`),
  onStateChanged: ({ state }) => {
    const events = Object.values(state.events);
    process.stdout.write(`${JSON.stringify(events.map((e) => e.payload.content ?? null))}\n`, () => {
      if (events.length === Number(count)) process.exit(0);
    });
  },
});
throw new Error("the run ended early");
