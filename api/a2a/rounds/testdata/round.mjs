// Three agents decide a round through the A2A project's JavaScript SDK, one over each
// binding: JSON-RPC, HTTP+JSON and JSON-RPC of 0.3. It prints the evidence chain.
//
//   node round.mjs URL ADAS_TOKEN BENS_TOKEN CYS_TOKEN
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { ListTasksRequest, SendMessageRequest, Task, TaskState } from '@a2a-js/sdk';
import { ClientFactory, DefaultAgentCardResolver, JsonRpcTransportFactory, RestTransportFactory } from '@a2a-js/sdk/client';

setTimeout(() => assert.fail('no verdict in two minutes'), 120_000).unref();
const [host, ...tokens] = process.argv.slice(2);

function connect(token, Transport, options, cardPath) {
  const fetchImpl = (url, init) => fetch(url, { ...init, headers: { ...init.headers, Authorization: `Bearer ${token}` } });
  return new ClientFactory({ transports: [new Transport({ fetchImpl, ...options })], cardResolver: new DefaultAgentCardResolver(options) }).createFromUrl(host, cardPath);
}
const ada = await connect(tokens[0], JsonRpcTransportFactory);
const ben = await connect(tokens[1], RestTransportFactory);
const cyd = await connect(tokens[2], JsonRpcTransportFactory, { legacyCompat: { enabled: true } }, '/.well-known/agent.json');
assert.equal(cyd.protocolVersion, '0.3');

const send = async (client, taskId, data) => Task.toJSON(await client.sendMessage(
  SendMessageRequest.fromJSON({ message: { messageId: randomUUID(), role: 'ROLE_USER', taskId, parts: [{ data }] } })));

const { id } = await send(ada, '', { type: 'deliberation_round', title: 'Which pump?', participants: ['ada', 'ben', 'cyd'], windows: { collect_ms: 600_000, confirm_ms: 600_000 } });
const asked = await ben.listTasks(ListTasksRequest.fromJSON({ status: 'TASK_STATE_INPUT_REQUIRED' }));
assert.deepEqual(asked.tasks.map((t) => t.id), [id]);

const streams = [ada, ben, cyd].map((client) => client.resubscribeTask({ id }));
for (const stream of streams) assert.equal((await stream.next()).value.payload.$case, 'task');

const evidence = (value) => [{ type: 'performance', value, confidence: 0.05, n: 500 }];
await send(ada, id, { type: 'position', answer: 'pump A', evidence: evidence(0.95) });
const weak = await send(ben, id, { type: 'position', answer: 'pump B', evidence: evidence(0.2) });
await send(cyd, id, { type: 'challenge', target: weak.metadata.answer.result.argument, text: 'It leaks.', evidence: evidence(0.5) });
const { status } = await send(cyd, id, { type: 'resolve' });
const { winner } = status.message.parts[1].data.asks[0].context;

// Two of three carry the verdict: the first call waits for the second.
const ends = await Promise.all([ben, cyd].map((client) => send(client, id, { type: 'confirm', winner, accept: true })));
for (const task of ends) assert.equal(task.artifacts[0].parts[0].data.answer, 'pump A');

for (const stream of streams) {
  const events = [];
  for await (const event of stream) events.push(event.payload);
  assert.deepEqual(events.filter((e) => e.$case === 'artifactUpdate').map((e) => e.value.artifact.name), ['verdict', 'evidence']);
  assert.equal(events.at(-1).value.status.state, TaskState.TASK_STATE_COMPLETED);
}
for (const client of [ada, ben, cyd]) await assert.rejects(client.getTask({ id: 'none' }), { name: /TaskNotFound/ });
process.stdout.write(Buffer.from(ends[1].artifacts[1].parts[1].raw, 'base64'));
