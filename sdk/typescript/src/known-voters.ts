// Remembers a cluster's voters for all of a user's processes, in the files of internal/service/knownvoters.
import type { PinStore } from "./epochs.js";
import { dataDirectory, system } from "./system.js";

const nowhere: PinStore = { read: () => [], add: () => undefined };

/** Each pin is the name of an empty file. Without a usable directory, nothing is stored. */
export function knownVoters(cluster: string): PinStore {
  const { fs, path } = system() ?? {};
  if (!fs || !path) return nowhere;
  const directory = path.join(dataDirectory(), "epochs", cluster);
  if (!path.isAbsolute(directory)) return nowhere;
  return {
    read() {
      try {
        return fs.readdirSync(directory);
      } catch {
        return [];
      }
    },
    add(pins) {
      try {
        fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
        for (const file of pins.map((pin) => path.join(directory, pin))) {
          if (!fs.existsSync(file)) fs.writeFileSync(file, "", { mode: 0o600 });
        }
      } catch {
        // The verifier itself remembers them in any case.
      }
    },
  };
}
