// Compiles node/internal/console/verifier to WebAssembly, and copies the JavaScript support file of the same Go release.
// Every committed copy adds 5 MiB to all clones, so run this only when tests/verifier.spec.ts asks for it.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const root = join(import.meta.dirname, "..");
const go = (...args) => execFileSync("go", args, { cwd: root, encoding: "utf8", env: { ...process.env, GOOS: "js", GOARCH: "wasm", GOFLAGS: "" } }).trim();

const dir = mkdtempSync(join(tmpdir(), "verifier-"));
try {
  go("build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w -buildid=", "-o", join(dir, "verifier.wasm"), "./node/internal/console/verifier");
  writeFileSync(join(root, "node/internal/console/dist/verifier.wasm.gz"), gzipSync(readFileSync(join(dir, "verifier.wasm")), { level: 9 }));
  writeFileSync(join(root, "web/src/proof/wasm_exec.js"), readFileSync(join(go("env", "GOROOT"), "lib/wasm/wasm_exec.js")));
  console.log("The verifier is rebuilt. Commit it once, as the last step of your change: each copy adds 5 MiB to every clone.");
} finally {
  rmSync(dir, { recursive: true });
}
