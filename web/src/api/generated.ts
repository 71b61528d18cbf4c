// The node's response types are those of the TypeScript SDK, which `go generate ./...` writes.
export type * from "../../../sdk/typescript/src/types.js";

/**
 * A response whose lists are never null. The schemas allow null for every list, because Go encodes a nil slice so.
 * Use the plain type for a list that the node may leave nil.
 */
export type Filled<T> = T extends (infer Item)[]
  ? Filled<NonNullable<Item>>[]
  : T extends object
    ? { [Name in keyof T]: NonNullable<T[Name]> extends unknown[] ? Filled<Exclude<T[Name], null>> : Filled<T[Name]> }
    : T;

/** An object whose named fields are never null. */
export type WithPresent<T, Names extends keyof T> = Omit<T, Names> & { [Name in Names]-?: NonNullable<T[Name]> };
