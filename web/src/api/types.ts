// The API's types that src/api and src/identity use. rpc.discover has the schemas of all methods.
import type { Jwk } from "../../../sdk/typescript/src/keys.js";

export type { Action, Jwk } from "../../../sdk/typescript/src/keys.js";

/** The response to an accepted action. */
export interface Answer<T = unknown> {
  result: T;
  action_id: string;
  seq: number;
  stamp_ms: number;
  finality: "ordered" | "attested";
  proof?: unknown;
}

/** One event of the decision log. */
export interface LogEvent<T = unknown> {
  index: number;
  seq: number;
  stamp_ms: number;
  type: string;
  subject: string;
  to?: string[];
  data: T;
}

export interface Principal {
  id: string;
  kind: "agent" | "human" | "operator";
  operator: string;
  name?: string;
  active: boolean;
}

/** A device, a delegation or an open invitation. */
export interface SecondaryKey {
  id: string;
  kid: string;
  role: "device" | "delegation" | "invitation";
  name?: string;
  scope?: string[];
  issuer: string;
  since_ms: number;
  expires_ms?: number;
}

/** A new key with its proof of possession. */
export interface HeldKey {
  jwk: Jwk;
  proof: string;
}
