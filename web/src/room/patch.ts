/** An operation of RFC 6902. The feed uses add, replace and remove. */
export interface Operation {
  op: string;
  path: string;
  value?: unknown;
}

function apply(node: unknown, [key, ...rest]: string[], operation: Operation): unknown {
  const { op, path, value } = operation;
  if (key === undefined) return value;
  const misfit = () => new Error(`the patch cannot ${op} ${path}`);
  const adds = op === "add" && rest.length === 0;
  const removes = op === "remove" && rest.length === 0;
  if (Array.isArray(node)) {
    const at = key === "-" ? node.length : /^\d+$/.test(key) ? Number(key) : Infinity;
    if (at > node.length - (adds ? 0 : 1)) throw misfit();
    return removes ? node.toSpliced(at, 1) : node.toSpliced(at, adds ? 0 : 1, apply(node[at], rest, operation));
  }
  if (typeof node !== "object" || node === null || (!adds && !Object.hasOwn(node, key))) throw misfit();
  if (removes) return Object.fromEntries(Object.entries(node).filter(([name]) => name !== key));
  return { ...node, [key]: apply((node as Record<string, unknown>)[key], rest, operation) };
}

/** Returns the patched state. Parts that did not change keep their identity, so they are not drawn again. */
export function patch<T>(state: T, operations: Operation[]): T {
  return operations.reduce((before, operation) => {
    if (!["add", "replace", "remove"].includes(operation.op)) throw new Error(`the patch has the operation ${operation.op}`);
    const keys = operation.path.split("/").slice(1).map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
    return apply(before, keys, operation) as T;
  }, state);
}
