// Decisions for the tests to look at, made by real signed actions.
import { expect } from "@playwright/test";
import type { Cluster } from "./cluster.js";

const hour = 3_600_000;

export const toolCall = (tool: string, args: object, server = "files") => ({ type: "tool_call", id: "01MAN9CEQ5CKTNQDXZYDECJA5W", server, tool, arguments: args });

/** What a gate records in place of a secret argument. */
export const secret = `hidden:hmac-sha256:${"5e".repeat(32)}`;

export const evidence = (value: number, type = "performance") => [{ type, value, confidence: 0.2 }];

/** Opens an Agora round that is decided once all voters have voted. */
export async function propose(cluster: Cluster, action: object, voters: string[], more: object = {}, by = "ada") {
  const body = { action, voters, quorum: { type: "count", value: voters.length }, autoEvaluate: true, timeoutMs: hour, ...more };
  return (await cluster.act(by, "agora.propose", body)).result.roundId;
}

export async function submit(cluster: Cluster, payload: object, more: object = {}, by = "ada") {
  return (await cluster.act(by, "acp.submit", { type: "proposal", domain: "ops.deploy", payload, quorum: 1, ...more })).action_id;
}

export async function open(cluster: Cluster, title: string, participants: string[], more: object = {}) {
  return (await cluster.act("ada", "deliberatic.open", { title, participants, windows: { collect_ms: hour, confirm_ms: hour, evidence_ms: hour }, ...more })).action_id;
}

export async function argue(cluster: Cluster, who: string, kind: string, body: object) {
  return (await cluster.act(who, `deliberatic.${kind}`, body)).action_id;
}

export const phase = (cluster: Cluster, round: string) =>
  expect.poll(async () => (await cluster.query<{ state: { phase: string } }>("deliberatic.get", { round })).state.phase, { intervals: [50] });

export const agents = ["ada", "ben", "cyd"];

export const allDone = (cluster: Cluster, round: string, who = agents) => Promise.all(who.map((name) => argue(cluster, name, "done", { round })));

/** A round in which ada's answer wins clearly. */
export async function clearRound(cluster: Cluster, title: string, position: object = {}, more: object = {}) {
  const round = await open(cluster, title, agents, more);
  const winner = await argue(cluster, "ada", "position", { round, answer: "pump A", evidence: evidence(0.9), final: true, ...position });
  await Promise.all([argue(cluster, "ben", "position", { round, ...position, answer: "pump B", evidence: evidence(0.3), final: true }), allDone(cluster, round, ["cyd"])]);
  await Promise.all(["ada", "cyd"].map((who) => argue(cluster, who, "confirm", { round, winner, accept: true })));
  return round;
}

/** A round with three positions, challenges and supports, still collecting. Its gap is below τ. */
export async function debate(cluster: Cluster, title: string, participants = agents) {
  const round = await open(cluster, title, participants, { question: "Checkout has outgrown its primary. Where should the orders database run next year?" });
  const say = (who: string, kind: string, body: object, text: string, value: number) => argue(cluster, who, kind, { round, ...body, text, evidence: evidence(value) });
  const frankfurt = await say("ada", "position", { answer: "Frankfurt" }, "62% of orders come from within 20 ms of it.", 0.9);
  const dublin = await say("ben", "position", { answer: "Dublin" }, "It costs 18% less, and the payment provider is there.", 0.7);
  const doubt = await say("ben", "challenge", { target: frankfurt }, "Two outages there last year.", 0.6);
  await say("cyd", "support", { target: dublin }, "The replica already runs there.", 0.2);
  await say("ada", "challenge", { target: doubt }, "Both were in a zone we do not use.", 0.3);
  return round;
}

/** The debate, certified by the voters. */
export async function contestedRound(cluster: Cluster, title: string) {
  const round = await debate(cluster, title);
  await allDone(cluster, round);
  await allDone(cluster, round);
  await phase(cluster, round).toBe("verdict");
  return round;
}

export const terms = "# Terms of supply\n\nThe supplier delivers within five working days of each order.\n\nInvoices are due within 14 days.\n\nEither party may end this agreement with three months' notice.\n";

/** A Bounce run that converges in two passes. */
export async function bounceRun(cluster: Cluster) {
  const run = (await cluster.act("ada", "bounce.start", { document: terms, agents: ["ada", "ben"], passes: 4 })).action_id;
  const outputs = { ada: terms.replace("14 days.\n", "14 days.\n[CONTESTED] Our accounts are paid once a month. Make it 30 days.\n"), ben: terms.replace("14", "30") };
  for (const [who, output] of Object.entries(outputs)) {
    await cluster.act(who, "bounce.pass", { run, previous: (await cluster.query<{ previous: string }>("bounce.get", { run })).previous, output });
  }
  return run;
}
