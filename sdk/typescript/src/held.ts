// The data that a live object holds, as a text for a keyed hash. None of it is published.
import { toHex } from "./bytes.js";
import { contentOf, isProxy, kindOf } from "./classes.js";
import { stored } from "./facts.js";
import { instanceOf } from "./instances.js";
import { isResource, isRow, isWebRequest, nameOf, read, storedIn } from "./live.js";
import { Secret } from "./secrets.js";
import { system } from "./system.js";

const maxValues = 100_000;

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null && !isProxy(value);

export const requestsIn = (owner: object): unknown[] =>
  storedIn(owner).filter((part) => isObject(part) && isWebRequest(part));

/** The web requests that an object is or holds. */
export const heldRequests = (owner: object): string => textOf(owner, isWebRequest(owner) ? [owner] : requestsIn(owner));

const firstData = new WeakMap<object, string>();

/** A named object's private counters and caches may change, but another object needs the data that it had at first. */
export function namedData(owner: object): string {
  const first = firstData.get(owner) ?? heldData(owner);
  firstData.set(owner, first);
  return first + heldData(owner, true);
}

/** The private queues, counters and buffers around a connection change all the time. */
const isPublic = (owner: object, key: string) =>
  !key.startsWith("_") && Object.prototype.propertyIsEnumerable.call(owner, key);

/** All the data of an object. A member that cannot be read, such as a client or a logger, counts by its id. */
export function heldData(owner: object, onlyPublic = isResource(owner)): string {
  const isResponse = isResource(owner) && requestsIn(owner).length > 0;
  if (isWebRequest(owner) || isResponse) return heldRequests(owner);
  const keys = Object.getOwnPropertyNames(owner).filter((key) => !onlyPublic || isPublic(owner, key));
  const member = (part: unknown) => {
    if (!isObject(part) || part instanceof Secret || !kindOf(part).opaque || isWebRequest(part)) return part;
    return isResource(part) ? undefined : nameOf(part)?.value;
  };
  const fields = keys.sort().flatMap((key) => [key, member(stored(owner, key))]);
  return textOf(owner, fields, onlyPublic);
}

/** No other object can stand in for an owner that has too many values to compare. */
function textOf(owner: object, values: unknown[], onlyPublic = false): string {
  const [met, facts] = [new Map<object, number>(), [] as unknown[]];
  if (!isWebRequest(owner)) met.set(owner, -1);
  for (const value of values) {
    if (!isObject(value)) facts.push(Object(value) === value ? null : `${typeof value} ${String(value)}`);
    else if (met.has(value)) facts.push(met.get(value));
    else {
      met.set(value, facts.length);
      const parts = partsOf(value, onlyPublic);
      if (values.length + parts.length > maxValues) return instanceOf(owner);
      facts.push([kindOf(value).base, parts.length]);
      for (const part of parts) values.push(part);
    }
  }
  return shortened(JSON.stringify(facts));
}

function partsOf(value: object, onlyPublic: boolean): unknown[] {
  if (value instanceof Secret) return [value.value as unknown];
  // A retry has other headers and another socket. Koa's context has the body in a request that it holds.
  if (isWebRequest(value)) return [...["method", "url", "body"].map((key) => read(value, key)), ...requestsIn(value)];
  if (isResource(value)) return [];
  if (isRow(value)) return [nameOf(value)?.value];
  const content = contentOf(value, kindOf(value));
  if (content === undefined) {
    const isWhole = !onlyPublic || !storedIn(value).some(isResource);
    return Object.keys(value).flatMap((key) => (isWhole || isPublic(value, key) ? [key, stored(value, key)] : []));
  }
  if (typeof content === "string" || content instanceof Uint8Array) return [shortened(content)];
  return [...content];
}

/** The text stays in memory while its call waits. Browsers have no synchronous hash. */
function shortened(data: string | Uint8Array): string {
  const hash = system()?.host.getBuiltinModule("node:crypto").createHash("sha256");
  return hash?.update(data).digest("hex") ?? (typeof data === "string" ? data : toHex(data));
}
