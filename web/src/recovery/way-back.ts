// Whether the person could still sign if this browser lost its storage.
import type { SecondaryKey } from "../api/types.js";
import { movedName } from "../identity/address.js";
import type { Identity } from "../identity/store.js";

export interface WayBack {
  own: SecondaryKey;
  code: SecondaryKey | undefined;
  /** The devices that the person had before they used a recovery code here. */
  lost: SecondaryKey[];
  /** There is a code or another device, or the key expires anyway and is replaced by signing in again. */
  safe: boolean;
}

const movedTo = (from: SecondaryKey, to: SecondaryKey) => to.issuer === from.kid && to.name === movedName(from.name);

/** `keys` are the person's, oldest first. It is undefined if they lack this device. */
export function wayBack(me: Identity, keys: SecondaryKey[]): WayBack | undefined {
  const own = keys.find(({ kid }) => kid === me.jwk.kid);
  if (!own) return undefined;
  const others = keys.filter((key) => key.role === "device" && key !== own);
  const lost = me.recovered ? others.filter((key) => key.since_ms < own.since_ms) : [];
  // A browser that has moved to localhost has two keys, and loses them together.
  const second = others.some((key) => !key.expires_ms && !lost.includes(key) && !movedTo(own, key) && !movedTo(key, own));
  const code = keys.find((key) => key.recovery);
  const expires = Boolean(own.expires_ms);
  return { own, code, lost, safe: second || expires || code !== undefined };
}
