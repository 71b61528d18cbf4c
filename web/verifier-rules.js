import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The packages whose one job is to verify. Changes to what they import are left to tests/verifier.spec.ts. */
const packages = ["node/internal/console/verifier", "proof", "proof/evidence", "internal/rules/trustfile"];

/** Holds the hash from the verifier's last build. */
export const rulesFile = join(import.meta.dirname, "verifier-rules.sha256");

/** A hash of those packages' code, without tests, comments, spacing, and the manual's topics in messages. */
export function rulesHash() {
  const hash = createHash("sha256");
  for (const dir of packages.map((name) => join(import.meta.dirname, "..", name))) {
    for (const name of readdirSync(dir).filter((file) => /(?<!_test)\.go$/.test(file)).sort()) {
      const code = readFileSync(join(dir, name), "utf8").replace(/(^|\s)\/\/.*$/gm, "");
      hash.update(code.replace(/`deliberd help [\w/#-]+`/g, "").replace(/\s+/g, ""));
    }
  }
  return hash.digest("hex");
}
