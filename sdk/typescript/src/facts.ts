// Makes the shapes of single values, and adds facts to shapes.
import { isProxy, kindOf } from "./classes.js";
import { instanceOf } from "./instances.js";
import type { Shape } from "./shape.js";

export const isFieldName = (key: unknown): key is string => typeof key === "string" && key.isWellFormed();

export const isScalar = (value: unknown) => ["string", "number", "bigint", "boolean"].includes(typeof value);

/** The value of an own property, without running a getter. */
export const stored = (owner: object, key: string): unknown => Object.getOwnPropertyDescriptor(owner, key)?.value;

export function scalar(value: unknown, exact: boolean): Shape {
  if (value === undefined) return { type: "undefined", value: null };
  if (typeof value === "bigint") return { type: "bigint", value: value.toString() };
  if (typeof value === "string" && !value.isWellFormed())
    return { type: "escaped string", value: JSON.stringify(value) };
  if (typeof value !== "number") return { value: value as string | boolean | null };
  if (Object.is(value, -0)) return { type: exact ? "-0" : undefined, value: 0 };
  const unsafe = /^-?\d+$/.test(String(value)) && !Number.isSafeInteger(value);
  return unsafe || !Number.isFinite(value) ? { type: "number", value: String(value) } : { value };
}

/** An object that only its identity tells apart from others. */
export function byInstance(value: WeakKey, name: string): Shape {
  return withInstance({ type: "instance", value: labelsOf(value), care: "object", record: true }, value, name);
}

/** The public constants of an instance of a class tell the approvers which object it is. */
export function labelsOf(value: WeakKey): Map<string, Shape> {
  const labels = new Map<string, Shape>();
  if (typeof value !== "object" || isProxy(value) || !kindOf(value).custom || ArrayBuffer.isView(value)) return labels;
  for (const key of Object.keys(value).sort()) {
    const item = stored(value, key);
    if (isScalar(item) && isFieldName(key) && !key.startsWith("_")) labels.set(key, scalar(item, true));
  }
  return labels;
}

export function withInstance(shape: Shape, value: WeakKey, name: string): Shape {
  addField(shape, "$instance", { value: name, care: "none" });
  const instance = instanceOf(value);
  return { ...shape, partial: name, unnamed: { instance, state: instance } };
}

export function secret(shape: Shape): Shape {
  return { ...shape, secret: true, wrapper: shape.wrapper ? `Secret(${shape.wrapper})` : "Secret" };
}

/** Names the type that a shape stands for. The type that it has already, such as that of a replacement, follows. */
export const typed = (type: string, shape: Shape): Shape => ({
  ...shape,
  type: shape.type ? `${type} as ${shape.type}` : type,
});

export const noted = (shape: Shape, ...notes: string[]): Shape =>
  notes.length ? { ...shape, notes: [...(shape.notes ?? []), ...notes] } : shape;

/** Adds a field of the SDK to an object, under a name that none of the object's own has. */
export function addField({ value }: Shape, name: string, field: Shape): void {
  if (!(value instanceof Map)) return;
  while (value.has(name)) name = `$${name}`;
  value.set(name, field);
}
