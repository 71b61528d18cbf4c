// Loads other copies of the SDK. Each has its own modules, and so remembers nothing, like another process.
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const root = join(import.meta.dirname, "../../..");
const copies = mkdtempSync(join(tmpdir(), "sdks-"));
writeFileSync(join(copies, "package.json"), '{ "type": "module" }');
process.on("exit", () => rmSync(copies, { recursive: true, force: true }));

async function load(cluster, fill) {
  const directory = mkdtempSync(join(copies, "sdk-"));
  fill(directory);
  const module = (name) => import(pathToFileURL(join(directory, `${name}.js`)));
  const sdk = { ...(await module("index")), ...(await module("ai")), module };
  return { ...sdk, client: new sdk.Client({ nodes: cluster.nodes, identity: cluster.env().DELIBERD_AS }) };
}

/** Today's SDK, with a client of the cluster. */
export function restarted(cluster) {
  return load(cluster, (directory) => cpSync(join(import.meta.dirname, "../dist"), directory, { recursive: true }));
}

/** A release's SDK. It needs the whole git history. */
export function released(cluster, version) {
  const commit = readFileSync(join(root, "sdk/releases", version, "commit"), "utf8").trim();
  const input = execFileSync("git", ["archive", `${commit}:sdk/typescript/src`], { cwd: root, maxBuffer: 2 ** 26 });
  const { transpile } = createRequire(import.meta.url)("typescript");
  return load(cluster, (directory) => {
    execFileSync("tar", ["-x", "--exclude", "types.ts"], { cwd: directory, input });
    for (const file of readdirSync(directory).map((name) => join(directory, name))) {
      const code = transpile(readFileSync(file, "utf8"), { target: "es2023", module: "esnext" });
      writeFileSync(file.replace(/ts$/, "js"), code);
    }
  });
}
