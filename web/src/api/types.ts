// The API's types that src/api and src/identity use. rpc.discover has the schemas of all methods.
import type { Jwk } from "../../../sdk/typescript/src/keys.js";
import type { Filled, RegistryKeysResult, RegistryListItem } from "./generated.js";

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

export type Principal = RegistryListItem;

/** A device, a delegation, an open invitation or a spare key. */
export type SecondaryKey = Filled<RegistryKeysResult>["keys"][number];

/** A new key with its proof of possession. */
export interface HeldKey {
  jwk: Jwk;
  proof: string;
}
