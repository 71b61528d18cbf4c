import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Builds deliberd, the native verifier and shiftclock. */
function build(dir: string) {
  const linux = process.platform === "linux" ? ["./web/tests/testdata/shiftclock"] : [];
  execFileSync("go", ["build", "-ldflags=-s -w", "-o", dir, "./cmd/deliberd", "./node/internal/console/verifier", ...linux], { cwd: join(import.meta.dirname, "../.."), stdio: "inherit" });
}

/** Keeps the tests out of the user's data directory, and builds the programs unless PROGRAMS names a directory that has them. */
export default function setup() {
  const dir = mkdtempSync(join(tmpdir(), "console-tests-"));
  process.env.XDG_DATA_HOME = join(dir, "share");
  if (!process.env.PROGRAMS) {
    process.env.PROGRAMS = dir;
    build(dir);
  }
  return () => rmSync(dir, { recursive: true });
}
