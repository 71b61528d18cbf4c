// Which members of a rule can sign today.
import type * as api from "../api/generated.js";
import { query } from "../api/index.js";
import { listPasskeys } from "../identity/passkeys.js";
import type { Directory } from "./directory.js";
import { groupsOf, type Pin, type Rule } from "./records.js";

/** Something that a rule can pin, with the keys that match it now. */
export interface Pinnable {
  pin: string;
  passkey: boolean;
  kids: string[];
  description: string;
}

export type Pinnables = Map<string, Pinnable[]>;

async function pinnablesOf(id: string): Promise<Pinnable[]> {
  const [{ origins = [] }, passkeys = []] = await Promise.all([
    query<api.RegistryGetResult>("registry.get", { id }),
    listPasskeys(id),
  ]);
  return [
    ...origins.map(({ origin, keys, installed_by }) =>
      ({ pin: origin, passkey: false, kids: keys ?? [], description: `Key set up by ${installed_by}` })),
    ...passkeys.map(({ kid, name = "unnamed" }) => ({ pin: kid, passkey: true, kids: [kid], description: `Passkey “${name}”` })),
  ];
}

export async function fetchPinnables(ids: string[]): Promise<Pinnables> {
  return new Map(await Promise.all([...new Set(ids)].map(async (id) => [id, await pinnablesOf(id)] as const)));
}

export class Signers {
  constructor(
    private directory: Directory,
    private pinnables: Pinnables,
  ) {}

  private isActive(id: string) {
    return !!this.directory.get(id)?.active;
  }

  isLive({ id, pin, passkey }: Pin) {
    const found = this.pinnables.get(id)?.find((one) => one.pin === pin && one.passkey === passkey);
    return this.isActive(id) && !!found?.kids.length;
  }

  /** Whether a holder can give a yes. */
  private holds(id: string, passkey: boolean) {
    return this.isActive(id) && (!passkey || (this.directory.get(id)?.key_counts?.passkey ?? 0) > 0);
  }

  /** Those whom a rule asks for a passkey, and who have none. */
  withoutPasskey(rule: Rule | undefined, owners: string[]): string[] {
    const asked = rule?.passkey ? this.directory.seats(rule, owners).flat() : [];
    return asked.filter((id) => this.isActive(id) && this.directory.get(id)?.kind !== "agent" && !this.holds(id, true));
  }

  /** Those of each group who can sign. */
  able(rule: Rule | undefined, owners: string[]): string[][] {
    const [seats, passkey] = [this.directory.seats(rule, owners), rule?.passkey ?? false];
    return groupsOf(rule).map(({ members }, i) => (seats[i] ?? []).filter((id) =>
      (members ? this.isLive({ id, pin: members[id] ?? "", passkey }) : this.holds(id, passkey))));
  }
}
