// When the key for a payment provider changes. sdk/python/tests/test_idempotency_key.py has the same cases.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { idempotencyKeyOf } from "../dist/record.js";

const cases = JSON.parse(readFileSync(new URL("../../testdata/idempotency-keys.json", import.meta.url), "utf8"));

test("the key changes only after an attempt that is known to be over", () => {
  for (const { name, earlier, key } of cases) assert.equal(idempotencyKeyOf({ id: "refund-17", earlier }), key, name);
});
