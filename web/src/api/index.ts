// What pages use to read from the cluster. Writes go through act() in src/identity.
import { token, watchRevocation } from "../identity/index.js";
import { call } from "./rpc.js";

export { canonical } from "../../../sdk/typescript/src/canonical.js";
export { ApiError, codeOf } from "./errors.js";
export { subscribe } from "./events.js";
export { clusterId, connection, now, onConnection, type Connection } from "./nodes.js";
export type * from "./types.js";

const needNoToken = ["node.status", "rpc.discover"];

/** Runs a query as the signed-in person, at any node that responds. Throws ApiError. */
export const query = <T>(method: string, params: object = {}, signal?: AbortSignal): Promise<T> =>
  needNoToken.includes(method) ? call<T>(method, params, { signal }) : watchRevocation(call<T>(method, params, { signal, token }));
