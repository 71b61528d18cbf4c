// Loads other copies of the SDK. Each has its own modules, and so remembers nothing, like another process.
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const copies = mkdtempSync(join(tmpdir(), "sdks-"));
writeFileSync(join(copies, "package.json"), '{ "type": "module" }');
process.on("exit", () => rmSync(copies, { recursive: true, force: true }));

/** A new copy of the SDK, with a client of the cluster. */
export async function restarted(cluster) {
  const directory = mkdtempSync(join(copies, "sdk-"));
  cpSync(join(import.meta.dirname, "../dist"), directory, { recursive: true });
  const module = (name) => import(pathToFileURL(join(directory, `${name}.js`)));
  const sdk = { ...(await module("index")), ...(await module("ai")) };
  return { ...sdk, client: new sdk.Client({ nodes: cluster.nodes, identity: cluster.env().DELIBERD_AS }) };
}
