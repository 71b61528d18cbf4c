// The API's types that src/api and src/identity use. rpc.discover has the schemas of all methods.

export interface Jwk {
  kty: "OKP";
  crv: "Ed25519";
  x: string;
  kid: string;
}

export interface Action {
  actor: string;
  body: object;
  cluster: string;
  id: string;
  kid: string;
  kind: string;
  sig: string;
  v: 1;
}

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
