import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

test("the package is built when it is packed, and has no script that npm warns about at installation", () => {
  const { scripts } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  assert.deepEqual(Object.keys(scripts).filter((name) => /^(prepack|prepare|(pre|post)?install)$/.test(name)), ["prepack"]);
});
