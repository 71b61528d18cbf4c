import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Client } from "deliberd";
import fc from "fast-check";
import { parseConfig } from "../dist/settings.js";
import { identity } from "./support.js";

function home(t, files) {
  const [dir, before] = [mkdtempSync(join(tmpdir(), "settings-")), { ...process.env }];
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  }
  process.env.XDG_DATA_HOME = dir;
  t.after(() => {
    process.env = before;
    rmSync(dir, { recursive: true });
  });
  return dir;
}

test("a configuration is read or refused", () => {
  for (const [text, want] of JSON.parse(readFileSync(join(import.meta.dirname, "../../testdata/config.json"), "utf8"))) {
    if (want) assert.deepEqual(parseConfig("c", text), want);
    else assert.throws(() => parseConfig("c", text), { code: "bad_config" }, text);
  }
  fc.assert(fc.property(fc.array(fc.constantFrom("node", "as", ":", " ", "\n", "- ", "[", "]", ",", '"', "'", "#", "\\", "a", "\t", "\r")), (parts) => {
    try {
      return Object.keys(parseConfig("c", parts.join(""))).every((key) => key === "node" || key === "as");
    } catch (error) {
      return error.code === "bad_config";
    }
  }), { seed: 1, numRuns: 2000 });
});

test("an option overrides the environment, which overrides the file", (t) => {
  process.env.DELIBERD_CONFIG = join(home(t, { "c.yaml": "node: [http://file]\nas: program\n", "keys/program.json": JSON.stringify(identity) }), "c.yaml");
  assert.deepEqual([new Client().nodes, new Client().id], [["http://file"], "program"]);
  process.env.DELIBERD_NODE = "http://a/, http://b";
  assert.deepEqual([new Client().nodes, new Client({ nodes: "https://c" }).nodes], [["http://a", "http://b"], ["https://c"]]);
});

test("on the local node a program never acts as the person", (t) => {
  home(t, { "deliberd/gate/deliberd.yaml": "autostart: true\nnode: [http://local]\nas: program\n", "deliberd/gate/keys/program.json": JSON.stringify(identity) });
  assert.throws(() => new Client(), { code: "no_identity" });
  assert.deepEqual(new Client({ identity: "program" }).nodes, ["http://local"]);
});

test("an unusable identity is named", (t) => {
  const cases = { "{": "bad_identity", null: "bad_identity", '{"ciphertext":""}': "identity_locked" };
  for (const wrong of [{ cluster: undefined }, { key: {} }]) cases[JSON.stringify({ ...identity, ...wrong })] = "bad_identity";
  const path = join(home(t, {}), "i.json");
  for (const [text, code] of Object.entries(cases)) {
    writeFileSync(path, text);
    assert.throws(() => new Client({ identity: path }), { code }, text);
  }
});
