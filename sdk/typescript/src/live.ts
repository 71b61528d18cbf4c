// A receiver, or an argument that is a live object, counts by its class and its id. Nothing else of it is published.
import { kindOf } from "./classes.js";
import { looksPrivate } from "./credentials.js";
import { isScalar, stored } from "./facts.js";
import { instanceOf } from "./instances.js";
import type { Unnamed } from "./shape.js";
import { system } from "./system.js";

export interface Name {
  field: "id" | "pk";
  value: unknown;
  hidden: boolean;
}

/** Node's connections, pools and streams are all emitters of events. */
export function isResource(value: unknown): boolean {
  const events = system()?.host.getBuiltinModule("node:events");
  return events !== undefined && value instanceof events;
}

export function isWebRequest(value: object): boolean {
  return "headers" in value && "method" in value && (kindOf(value).opaque || storedIn(value).some(isResource));
}

/** JavaScript's ORMs share no type, but their rows can save themselves. A row without an id is still data. */
export function isRow(value: object): boolean {
  return kindOf(value).opaque && inherits(value, "save") && nameOf(value) !== undefined;
}

const inherits = (value: object, member: string) => member in value && !Object.hasOwn(value, member);

/** The values of an object's own properties, without running a getter. */
export const storedIn = (owner: object): unknown[] => Object.keys(owner).map((key) => stored(owner, key));

/** The getter of an id runs, because ORMs have no other way to give it. */
export function nameOf(owner: object): Name | undefined {
  if (isWebRequest(owner)) return undefined; // its id is new at each attempt
  for (const field of ["id", "pk"] as const) {
    const value = read(owner, field);
    if (value === undefined || value === null || value === "" || typeof value === "function") continue;
    return { field, value, hidden: field === "pk" || !publishesId(owner) || !isPlainId(value) };
  }
  return undefined;
}

export function read(owner: object, field: string): unknown {
  try {
    return Reflect.get(owner, field);
  } catch {
    return undefined;
  }
}

/** A class keeps its id out of logs by making it private or not enumerable, and may do so with toJSON. */
function publishesId(owner: object): boolean {
  const property = Object.getOwnPropertyDescriptor(owner, "id");
  return property?.enumerable === true && !("toJSON" in owner);
}

/** Whether a row's toJSON shows its id. That method is called on arguments, and never on a receiver. */
export function serializesId(row: object, { field, value }: Name): boolean {
  try {
    return field === "id" && isPlainId(value) && isRow(row) && (row as Serializable).toJSON().id === value;
  } catch {
    return false;
  }
}

interface Serializable {
  toJSON(): { id?: unknown };
}

/** How many fields make a receiver wide, and how many one of its members can add to them. */
const [maxFields, maxMemberFields] = [40, 12];

/** A receiver that is this wide, or has private data as a key, may be a private record, so its id is hidden. */
export function isWide(owner: object): boolean {
  const isRecord = (part: unknown): part is object => Object(part) === part && kindOf(part as object).base === "Object";
  const widths = storedIn(owner).map((part) => (isRecord(part) && Object.keys(part).length) || 1);
  const fields = widths.reduce((sum, width) => sum + Math.min(width, maxMemberFields), 0);
  return fields > maxFields || Object.keys(owner).some(looksPrivate);
}

const isPlainId = (id: unknown) => ["string", "number", "bigint"].includes(typeof id) && !looksPrivate(String(id));

/** Another object can stand in for this one if it has the same scalars, and members with the same ids. */
export function stateOf(owner: object, ignored: string[]): Unnamed {
  const keys = Object.getOwnPropertyNames(owner).filter((key) => key !== "id" && !ignored.includes(key));
  const facts = keys.sort().flatMap((key) => {
    let value = stored(owner, key);
    if (typeof value === "object" && value && !isWebRequest(value)) value = stored(value, "id") ?? stored(value, "pk");
    return isScalar(value) ? [[key, typeof value, String(value)]] : [];
  });
  return { instance: instanceOf(owner), state: JSON.stringify(facts) };
}
