// Builds the bundle that node/internal/console embeds. With --check, compares it with the committed one instead.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";

const web = import.meta.dirname;
const dist = join(web, "../node/internal/console/dist");
const files = new Map();

/** The URL of a file, from the node's root. The node lets browsers cache it for good if v is its hash. */
const urlOf = (name) => `/console/${name}?v=${createHash("sha256").update(files.get(name)).digest("hex").slice(0, 16)}`;

async function bundle(entryPoints, format, constants = {}, expressions = {}) {
  const define = Object.fromEntries(Object.entries(constants).map(([name, value]) => [name, JSON.stringify(value)]));
  const options = { absWorkingDir: web, outdir: dist, bundle: true, minify: true, format, target: "es2023", legalComments: "eof", write: false };
  // Each import() becomes a chunk, named by its hash, which the browser loads when it is needed.
  const { outputFiles } = await build({ ...options, entryPoints, define: { ...define, ...expressions }, splitting: format === "esm", chunkNames: "chunk-[hash]" });
  for (const file of outputFiles) files.set(basename(file.path), Buffer.from(file.contents));
}

// verifier.js builds this file. The page accepts only these bytes, from whichever node it gets them.
const verifier = "verifier.wasm.gz";
files.set(verifier, readFileSync(join(dist, verifier)));
await bundle(["src/proof/worker.ts"], "iife");
// It shares the page's client, which finds the node by its script's address.
await bundle(["src/notify/service-worker.ts"], "iife", {}, { "import.meta.url": "location.href" });
await bundle([{ in: "src/main.ts", out: "app" }, { in: "src/styles/index.css", out: "app" }], "esm", {
  WORKER_URL: urlOf("worker.js"),
  VERIFIER_URL: urlOf(verifier),
  VERIFIER_INTEGRITY: `sha256-${createHash("sha256").update(files.get(verifier)).digest("base64")}`,
});
for (const name of ["icon.svg", "icon-192.png", "icon-512.png", "icon-square.png", "manifest.webmanifest"]) files.set(name, readFileSync(join(web, "src", name)));
files.set("index.html", Buffer.from(readFileSync(join(web, "src/index.html"), "utf8").replace(/\{\{(.+?)\}\}/g, (_, name) => `.${urlOf(name)}`)));

/** The MCP App: one file, with its script and styles inline. */
async function mcpApp() {
  const entryPoints = [{ in: "src/catalog/app.ts", out: "app" }, { in: "src/catalog/app.css", out: "app" }];
  const { outputFiles } = await build({ absWorkingDir: web, outdir: dist, entryPoints, bundle: true, minify: true, format: "esm", target: "es2023", legalComments: "eof", write: false });
  const [script, style] = [".js", ".css"].map((ending) => outputFiles.find((file) => file.path.endsWith(ending)).text);
  // Inside a script element, "<!--" changes how the HTML parser looks for its end. Lit has it in strings and patterns.
  const parts = { script: script.replaceAll("<!--", "\\x3C!--"), style };
  return Buffer.from(readFileSync(join(web, "src/catalog/app.html"), "utf8").replace(/\{\{(.+?)\}\}/g, (_, name) => parts[name]));
}
files.set("../../../../api/mcp/coalitions/surface-v1.html", await mcpApp());

for (const name of readdirSync(dist).filter((old) => !files.has(old))) {
  if (!process.argv.includes("--check")) {
    rmSync(join(dist, name));
  } else {
    console.error(`node/internal/console/dist/${name} is left over: run "npm run build" in web/ and commit the result`);
    process.exitCode = 1;
  }
}

for (const [name, content] of files) {
  if (!process.argv.includes("--check")) {
    writeFileSync(join(dist, name), content);
  } else if (!existsSync(join(dist, name)) || !content.equals(readFileSync(join(dist, name)))) {
    console.error(`${join("node/internal/console/dist", name)} does not match web/src: run "npm run build" in web/ and commit the result`);
    process.exitCode = 1;
  }
}
