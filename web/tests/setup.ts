import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Builds deliberd, the native verifier and shiftclock, unless PROGRAMS names a directory that has them. */
export default function setup() {
  if (process.env.PROGRAMS) return undefined;
  const dir = (process.env.PROGRAMS = mkdtempSync(join(tmpdir(), "console-programs-")));
  const linux = process.platform === "linux" ? ["./web/tests/testdata/shiftclock"] : [];
  execFileSync("go", ["build", "-ldflags=-s -w", "-o", dir, "./cmd/deliberd", "./node/internal/console/verifier", ...linux], { cwd: join(import.meta.dirname, "../.."), stdio: "inherit" });
  return () => rmSync(dir, { recursive: true });
}
