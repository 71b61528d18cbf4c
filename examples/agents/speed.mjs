#!/usr/bin/env node
// An agent that judges a proposal by its field "speed", from 0 to 1.
//
//     deliberd agent run --key cyd --exec "node speed.mjs"
import { json } from "node:stream/consumers";
import { isDeepStrictEqual } from "node:util";

// What states no speed has none.
const score = (thing) => (typeof thing?.speed === "number" && thing.speed >= 0 && thing.speed <= 1 ? thing.speed : 0);

function takeSide({ options = [], positions = [] }) {
  const [best] = options.sort((a, b) => score(b) - score(a));
  if (score(best) === 0) return { kind: "deliberatic.done" };
  const body = { text: "the fastest", evidence: [{ type: "latency", value: score(best), confidence: 0.2 }], final: true };
  const held = positions.find((p) => isDeepStrictEqual(p.answer, best)); // an answer is stated once; others support it
  if (held) return { kind: "deliberatic.support", body: { ...body, target: held.id } };
  return { kind: "deliberatic.position", body: { ...body, answer: best } };
}

function answer({ kind, context, details }) {
  const speed = score(details?.payload ?? details?.proposal?.action ?? context.positions?.find((p) => p.id === context.winner)?.answer);
  const [good, reason] = [speed >= 0.5, `speed is ${speed}`];
  switch (kind) {
    case "deliberatic.position":
      return takeSide(context);
    case "deliberatic.confirm":
    case "deliberatic.evidence":
      return { kind: "deliberatic.confirm", body: { accept: good } };
    case "acp.respond":
      return { kind, body: { response_type: good ? "endorse" : "challenge", confidence: 0.9, reason } };
    case "agora.vote":
      return { kind, body: { choice: good ? "yes" : "no", reason } };
    case "deliberatic.done":
    case "agora.evaluate":
      return { kind };
    default:
      return { decline: "I only judge speed" };
  }
}

console.log(JSON.stringify(answer(await json(process.stdin))));
