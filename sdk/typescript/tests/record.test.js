import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { readFields } from "../dist/record.js";

const valid = {
  id: "1",
  key: "k",
  subject: "program/1",
  call_sha256: "c",
  terms_sha256: "t",
  status: "pending",
  since: 0,
};
const names = [...Object.keys(valid), "require", "result", "decided_ms", "changed_ms", "finished", "earlier"];

test("any record is read with the right types, or refused as malformed", () => {
  const changes = fc.dictionary(fc.constantFrom(...names), fc.jsonValue(), { maxKeys: 2 });
  const records = fc.oneof(
    fc.jsonValue(),
    changes.map((changed) => ({ ...valid, ...changed })),
  );
  const typesOf = (fields) =>
    Object.values(fields).map((value) => [typeof value, Array.isArray(value), value === null]);
  const isReadOrRefused = (record) => {
    let fields;
    try {
      fields = readFields(record);
    } catch (error) {
      return assert.deepEqual([error.name, error.code], ["ProofError", "malformed"]);
    }
    assert.deepEqual(typesOf(fields), typesOf(readFields(valid)));
  };
  fc.assert(fc.property(records, isReadOrRefused), { seed: 1, numRuns: 1000 });
});
