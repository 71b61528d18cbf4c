import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Builds deliberd and the native verifier, unless PROGRAMS names a directory that has them. */
export default function setup() {
  if (process.env.PROGRAMS) return undefined;
  const dir = (process.env.PROGRAMS = mkdtempSync(join(tmpdir(), "console-programs-")));
  execFileSync("go", ["build", "-ldflags=-s -w", "-o", dir, "./cmd/deliberd", "./node/internal/console/verifier"], { cwd: join(import.meta.dirname, "../.."), stdio: "inherit" });
  return () => rmSync(dir, { recursive: true });
}
