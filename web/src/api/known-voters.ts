import type { PinStore } from "../../../sdk/typescript/src/epochs.js";

/** The keys that the browser's storage has refused. */
const unsaved = new Set<string>();

/** The voters that this browser has verified. Each pin has its own key, so no tab undoes what another has learned. */
export function knownVoters(cluster: string): PinStore {
  const prefix = `deliberd.epochs.${cluster}.`;
  return {
    read() {
      const keys = [...Object.keys(localStorage), ...unsaved];
      return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
    },
    add(pins) {
      for (const pin of pins) {
        try {
          localStorage.setItem(prefix + pin, "");
        } catch {
          unsaved.add(prefix + pin);
        }
      }
    },
  };
}
