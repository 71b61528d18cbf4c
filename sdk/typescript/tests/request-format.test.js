// The vectors of docs/reference/request-format.md, which Python and Go check too.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { keyOf, proposalHash } from "../dist/question.js";
import { callUlid } from "../dist/record.js";
import { requireOf, termsOf } from "../dist/rule.js";

for (const vector of JSON.parse(readFileSync(new URL("../../testdata/requests.json", import.meta.url), "utf8"))) {
  test(`a request has the shared format: ${vector.name}`, async () => {
    const { id, key, rule } = vector;
    assert.equal(await keyOf({ tool: "refund", arguments: vector.arguments, unseen: "" }, "shop"), key);
    assert.equal(await callUlid({ id, key, require: requireOf(rule) }, vector.call_id.slice(0, 10)), vector.call_id);
    assert.equal(await proposalHash(termsOf(rule, "shop")), vector.terms_sha256);
  });
}
