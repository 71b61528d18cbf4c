import { tool } from "ai";
import { MockLanguageModelV4, simulateReadableStream } from "ai/test";
import { z } from "zod";

/** A model that answers a user by calling `pay` with each amount at once, and then repeats the results that it has read. */
export const scripted = (...amounts) => calling(...amounts.map((cents) => ({ cents })));

/** The same with whole inputs. Like some servers, it numbers the calls of each turn from 0. */
export function calling(...inputs) {
  const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
  const doGenerate = ({ prompt }) => {
    const results = prompt.at(-1).role === "tool" ? prompt.at(-1).content.map(({ output }) => output) : [];
    const calls = inputs.map((input, n) => ({ type: "tool-call", toolCallId: `call_${n}`, toolName: "pay", input: JSON.stringify(input) }));
    const content = results.length ? [{ type: "text", text: JSON.stringify(results) }] : calls;
    return { content, finishReason: { unified: results.length ? "stop" : "tool-calls" }, usage, warnings: [] };
  };
  const doStream = (options) => {
    const { content, finishReason } = doGenerate(options);
    const text = (part) => [{ type: "text-start", id: "t" }, { type: "text-delta", id: "t", delta: part.text }, { type: "text-end", id: "t" }];
    const chunks = [...content.flatMap((part) => (part.type === "text" ? text(part) : part)), { type: "finish", finishReason, usage }];
    return { stream: simulateReadableStream({ chunks, initialDelayInMs: null, chunkDelayInMs: null }) };
  };
  return new MockLanguageModelV4({ doGenerate, doStream });
}

/** The tool `pay`, which adds its amounts to `paid`. */
export const toolsOf = (paid) => ({ pay: tool({ inputSchema: z.object({ cents: z.number() }), execute: ({ cents }) => paid.push(cents) && `paid ${cents}` }) });
