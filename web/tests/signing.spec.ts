// The page's formats, checked without a browser.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { random } from "../../sdk/typescript/src/bytes.js";
import { canonical } from "../../sdk/typescript/src/canonical.js";
import { messages } from "../../sdk/typescript/src/sse.js";
import { ulid } from "../../sdk/typescript/src/keys.js";
import { formatToken, parseToken } from "../src/identity/link.js";

interface Vector {
  id: string;
  kind: string;
  input: string;
  ieee754: string;
  expected: string;
}

test("canonical JSON matches the vectors that the nodes are tested with", () => {
  const { cases } = JSON.parse(readFileSync(join(import.meta.dirname, "../../testdata/vectors/jcs.json"), "utf8")) as { cases: Vector[] };
  let compared = 0;
  for (const { id, kind, input, ieee754, expected } of cases.filter((vector) => /^number|^canonicalize/.test(vector.kind))) {
    const value: unknown = kind === "canonicalize" ? JSON.parse(input) : Buffer.from(ieee754, "hex").readDoubleBE();
    // The nodes refuse an action with an integer that not every reader carries exactly.
    const unsafe = expected?.match(/(?<=^|[[,:])-?\d{16,}(?=$|[\],}])/g)?.some((digits) => !Number.isSafeInteger(Number(digits)));
    if (kind === "number_refuse" || unsafe) {
      expect(() => canonical(value), id).toThrow("cannot be signed");
    } else {
      expect(canonical(value), id).toBe(expected);
      compared++;
    }
  }
  expect(compared).toBeGreaterThan(100);
  expect(canonical({ b: undefined, 10: 1, 9: 2 })).toBe('{"10":1,"9":2}');
  expect(() => canonical("\ud800")).toThrow("surrogate");
});

test("a ULID has its time and new randomness", () => {
  expect(ulid(1469918176385)).toMatch(/^01ARYZ6S41[0-9A-HJKMNP-TV-Z]{16}$/);
  expect(ulid(0)).not.toBe(ulid(0));
});

test("a link's token round-trips, and a cut or damaged one gets a clear error", () => {
  const invitation = { seed: random(32), cluster: "00ff10ab", id: "team/kim@x.y" };
  const token = formatToken(invitation);
  expect(parseToken(token)).toEqual(invitation);
  for (const bad of [...Array.from({ length: 50 }, (_, n) => token.slice(0, n)), `${token}=`, `${token} `, `ä${token}`]) {
    expect(() => parseToken(bad), bad).toThrow("not a complete sign-in link");
  }
});

test("events are read wherever the stream is split, and an incomplete one is dropped", async () => {
  const bytes = Buffer.from('retry: 1000\nid: 3\n\nid: 5\nevent: a\ndata: {"t":"ä\u2028"}\n\n: heartbeat\nid: 7\n\nid: 9\nevent: b\nda');
  for (let at = 0; at < bytes.length; at++) {
    const read = [];
    const body = new ReadableStream<Uint8Array>({
      start(stream) {
        stream.enqueue(bytes.subarray(0, at));
        stream.enqueue(bytes.subarray(at));
        stream.close();
      },
    });
    for await (const message of messages(body)) read.push(message);
    expect(read).toEqual([{ id: "3" }, { id: "5", event: "a", data: '{"t":"ä\u2028"}' }, { id: "7" }]);
  }
});
