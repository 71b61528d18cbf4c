// The browser's WebAuthn calls, with their failures in words.
import { fromBase64, fromHex, random, toBase64, type Bytes } from "../../../sdk/typescript/src/bytes.js";
import { hashOf } from "../../../sdk/typescript/src/canonical.js";
import type { PasskeyJwk } from "../../../sdk/typescript/src/passkey-key.js";
import { ApiError } from "../api/errors.js";
import { isAddress, localhostTwin } from "./address.js";
import { attestedKey, edDsa, es256, rs256 } from "./attestation.js";

/** What the cluster stores of a passkey, apart from its name. */
export interface PublicPasskey {
  jwk: PasskeyJwk;
  credential_id: string;
  rp_id: string;
  origins: string[];
}

/** A passkey that can be asked for an assertion. */
export interface Askable {
  kid: string;
  credential_id: string;
  rp_id: string;
}

export interface Assertion {
  kid: string;
  authenticator_data: string;
  client_data: string;
  signature: string;
}

const timeout = 120_000;

/** Why this page can use no passkey, if that is so. */
export function whyNoPasskeys(): ApiError | undefined {
  if (isAddress()) {
    const fix = localhostTwin() ? "press “Move to localhost” on the Devices page" : "open the console at a host name";
    return new ApiError("passkey_unavailable", `passkeys need a host name, and ${location.hostname} is an IP address`, fix);
  }
  if ("PublicKeyCredential" in window) return undefined;
  const fix = "use a current version of Chrome, Edge, Firefox or Safari";
  return new ApiError("passkey_unavailable", "this browser has no passkeys", fix);
}

/** Browsers give one error for a cancellation, a timeout and a missing passkey, so that a page cannot tell them apart. */
function explain(error: unknown, advice = ""): never {
  const { name, message } = error as Error;
  if (name === "NotAllowedError" || name === "AbortError") {
    throw new ApiError("passkey_cancelled", "the passkey was not confirmed, so nothing was sent",
      `try again with your fingerprint, face or PIN${advice}`);
  }
  if (name === "InvalidStateError") {
    throw new ApiError("passkey_unavailable", "this device already has one of your passkeys",
      "choose another device or security key in the browser's dialog");
  }
  throw new ApiError("passkey_unavailable", `the browser cannot use a passkey here: ${message}`,
    "use an address with a trusted certificate, and a device or security key that asks for a fingerprint, face or PIN");
}

const descriptor = ({ credential_id }: Askable) => ({ type: "public-key", id: fromBase64(credential_id) }) as const;
const encode = (buffer: ArrayBuffer) => toBase64(new Uint8Array(buffer));

export const kidOf = async ({ jwk }: PublicPasskey) => toBase64(fromHex(await hashOf(jwk)));

/**
 * Makes a passkey for this page's address, on a device that has none of the person's others.
 * With `roaming`, the browser offers a phone or a security key instead of this device.
 */
export async function createPasskey(
  person: { id: string; name: string }, others: Askable[], roaming: boolean,
): Promise<PublicPasskey> {
  const rp_id = location.hostname;
  const algorithms = [es256, edDsa, rs256]; // in the order of preference
  const publicKey: PublicKeyCredentialCreationOptions = {
    rp: { id: rp_id, name: "deliberd" },
    // A device overwrites a passkey that has the same handle, and all clusters on localhost share their RP ID.
    user: { id: random(16), name: `${person.id} at ${location.host}`, displayName: person.name },
    challenge: random(32), // nobody verifies the attestation: an assertion proves possession
    pubKeyCredParams: algorithms.map((alg) => ({ type: "public-key", alg })),
    authenticatorSelection: {
      residentKey: "preferred", userVerification: "required", ...(roaming && { authenticatorAttachment: "cross-platform" }),
    },
    excludeCredentials: others.map(descriptor),
    timeout,
  };
  const made = (await navigator.credentials.create({ publicKey }).catch(explain)) as PublicKeyCredential;
  return { jwk: keyOf(made), credential_id: encode(made.rawId), rp_id, origins: [location.origin] };
}

function keyOf({ response }: PublicKeyCredential): PasskeyJwk {
  try {
    return attestedKey(new Uint8Array((response as AuthenticatorAttestationResponse).attestationObject));
  } catch (error) {
    throw new ApiError("passkey_unavailable", `the new passkey cannot be used: ${(error as Error).message}`,
      "update the password manager, or choose another device or security key in the browser's dialog");
  }
}

/** Asks the person to sign the challenge with one of these passkeys, which have the same RP ID. `advice` follows a failure. */
export async function assertWith(passkeys: Askable[], challenge: Bytes, advice = ""): Promise<Assertion> {
  const publicKey: PublicKeyCredentialRequestOptions = {
    rpId: passkeys[0]?.rp_id, challenge, allowCredentials: passkeys.map(descriptor), userVerification: "required", timeout,
  };
  const asking = navigator.credentials.get({ publicKey }).catch((error: unknown) => explain(error, advice));
  const given = (await asking) as PublicKeyCredential;
  const { authenticatorData, clientDataJSON, signature } = given.response as AuthenticatorAssertionResponse;
  const used = passkeys.find((passkey) => passkey.credential_id === encode(given.rawId));
  return {
    kid: (used ?? explain(new Error("it has answered with another passkey"))).kid,
    authenticator_data: encode(authenticatorData), client_data: encode(clientDataJSON), signature: encode(signature),
  };
}
