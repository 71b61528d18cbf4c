// Actions that a passkey vouches for. docs/reference/passkeys.md defines the challenge.
import { challengeOf, type Statement } from "../../../sdk/typescript/src/passkey.js";
import { ApiError, query, type Answer } from "../api/index.js";
import { act, type Identity } from "./index.js";
import { assertWith, createPasskey, kidOf, whyNoPasskeys, type PublicPasskey } from "./webauthn.js";

export interface Passkey extends PublicPasskey {
  kid: string;
  /** Absent once it has been erased. */
  name?: string;
  since_ms: number;
  /** Its line for a keys file. */
  line: string;
}

export async function listPasskeys(id: string): Promise<Passkey[]> {
  return (await query<{ passkeys: Passkey[] | null }>("registry.passkeys", { id })).passkeys ?? [];
}

export const worksHere = (passkey: Passkey) => passkey.origins.includes(location.origin);

export const addressesOf = (all: Passkey[]) => [...new Set(all.flatMap(({ origins }) => origins))].join(" and ");

/** The person's passkeys that work at this address. It throws if they have only others. */
async function usable(id: string): Promise<Passkey[]> {
  const problem = whyNoPasskeys();
  if (problem) throw problem;
  const all = await listPasskeys(id);
  const here = all.filter(worksHere);
  if (here.length > 0 || all.length === 0) return here.filter(({ rp_id }) => rp_id === here[0]?.rp_id);
  throw new ApiError("passkey_unavailable", `this needs one of your passkeys, which work only at ${addressesOf(all)}`,
    "open the console there; the Devices page says how to change the address");
}

const disjunction = new Intl.ListFormat("en-GB", { type: "disjunction" });

export const anyOf = (all: Passkey[]) => disjunction.format(all.map(({ name }) => (name ? `“${name}”` : "your passkey")));

export const roamingLabel = "Keep it on my phone or a security key";

/** A phone cannot reach a laptop's passkey that does not sync, but the laptop can reach the phone. */
const ifElsewhere = (asked: Passkey[]) => `. If this device does not have ${anyOf(asked)}, use the one that does. `
  + `Under Devices there, you can add a passkey for this one: tick “${roamingLabel}”.`;

/**
 * Like act, with an assertion in the body's field `passkey`. The person is asked once, however often it is sent.
 * If they have the passkey `pin`, the browser offers no other.
 */
export function actWithPasskey<T = unknown>(kind: string, body: object, pin?: string): Promise<Answer<T>> {
  const vouch = async (statement: Statement) => {
    const own = await usable(statement.actor);
    if (own.length === 0) {
      throw new ApiError("passkey_required", "this needs a passkey, and you have none",
        "add one on the Devices page; it counts for later requests, and a rule that names its members must pin it first");
    }
    const pinned = own.filter(({ kid }) => kid === pin);
    const asked = pinned.length > 0 ? pinned : own;
    const advice = ifElsewhere(asked) + (pinned.length > 0 ? " Then have the rule changed to name the new passkey." : "");
    return { passkey: await assertWith(asked, await challengeOf(statement), advice) };
  };
  return act<T>(kind, body, { vouch });
}

/** Makes a passkey on a device. It counts for nothing before registerPasskey. */
export const makePasskey = async (me: Identity, roaming: boolean) => createPasskey(me, await usable(me.id), roaming);

/** The new passkey proves that it is held, and an earlier one, if there is any, that its owner agrees. */
export async function registerPasskey(made: PublicPasskey, name: string, asking: (which: "new" | "earlier") => void) {
  const vouch = async (statement: Statement) => {
    const [earlier, challenge] = [await usable(statement.actor), await challengeOf(statement)];
    asking("new");
    const proof = await assertWith([{ ...made, kid: await kidOf(made) }], challenge);
    if (earlier.length === 0) return { proof };
    asking("earlier");
    return { proof, passkey: await assertWith(earlier, challenge, ifElsewhere(earlier)) };
  };
  await act("registry.passkey", { ...made, name }, { vouch });
}

export const removePasskey = (me: Identity, kid: string) =>
  actWithPasskey("registry.revoke", { id: me.id, kid, reason: "removed in the console" });

/** It takes a device with the scope people that does not expire. */
export const removeLostPasskey = (me: Identity, kid: string) => act("registry.revoke", { id: me.id, kid, reason: "lost" });
