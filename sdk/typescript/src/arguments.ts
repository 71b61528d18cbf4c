// Describes a call: its arguments and what the program names, as the approvers see it. See docs/reference/sdk-calls.md.
import { hashOf } from "./canonical.js";
import { copy } from "./copy.js";
import { InputError } from "./errors.js";
import { stored } from "./facts.js";
import { warnUnbound } from "./instances.js";
import { withoutOutputs } from "./outputs.js";
import { hide, markLarge, markSecrets } from "./secrets.js";
import type { Settings } from "./settings.js";
import { partsOf, sameShape, within, type Shape, type Unnamed } from "./shape.js";
import { show } from "./shown.js";
import { Reader, type Converter } from "./values.js";

export type { Converter };

/** A call with its real values, as the functions for a rule, an id or a context get it. */
export interface Call<A = Record<string, unknown>> {
  readonly tool: string;
  readonly arguments: A;
  readonly receiver?: unknown;
  readonly context?: unknown;
  readonly thread?: string | undefined;
}

export interface Described {
  readonly tool: string;
  /** JSON as the approvers see it, with the $ fields. */
  readonly arguments: Record<string, unknown>;
  /** Empty, or a hash of what a function can observe but nobody needs to read, such as the order of keys. */
  readonly unseen: string;
  /** A keyed hash of what the call has without a name. It limits a standing approval. */
  readonly state?: string | undefined;
  /** The key of the existing request that this call continues. */
  readonly key?: string | undefined;
}

/** How the values of a call are read. */
export interface ReadOptions {
  converter?: Converter | undefined;
  /** Whether a function runs with these very values, which are then a private copy. Only then is `unseen` computed. */
  exact?: boolean;
  /** Whether the order of the arguments' keys is left out, because they have been stored as JSON. */
  unordered?: boolean;
  /** The object that a method is called on. */
  self?: unknown;
  /** What the program has named in its place. */
  receiver?: unknown;
  /** The properties of `receiver` that are no part of its name. */
  outputs?: readonly string[];
  /** Whether the call outlasts the counters among those, so that a replay after a restart finds it. */
  lasting?: boolean;
  context?: unknown;
  thread?: string | undefined;
}

/** Another form that a call may have had when it was asked for. It only serves to find the call's request. */
export interface Variant {
  /** Shows the call as if its receiver were wide, or were not. */
  wide?: boolean;
  /** Shows the call as if its named receiver had no outputs yet. */
  beforeOutputs?: boolean;
}

/** How the values of a call are shown. */
export interface ShowOptions extends Variant {
  server: string;
  /** Patterns for the names of secret arguments. */
  secrets?: readonly string[] | undefined;
}

type Identity = Pick<Settings, "signer">;

const reserved = /^\$+(function|self|closure|context|thread|types|earlier)$/;

/** Whether a field of a described call is the SDK's, and not one of the program's arguments. */
export const isReserved = (field: string): boolean => reserved.test(field) && !field.startsWith("$$");

/** The program's name for a field of a described call. */
export const ownName = (field: string): string => (reserved.test(field) ? field.slice(1) : field);

/** The program's own arguments in a described call, under their own names. */
export function ownArguments(described: Record<string, unknown>): Record<string, unknown> {
  const own = Object.entries(described).filter(([field]) => !isReserved(field));
  return Object.fromEntries(own.map(([field, value]) => [ownName(field), value]));
}

/** A correction changes the arguments of a call, and keeps its function, receiver and context. */
export function withNamesOf(earlier: Record<string, unknown>, corrected: Described): Described {
  const named = (fields: unknown, form: RegExp) => Object.entries(fields ?? {}).filter(([name]) => form.test(name));
  const types: [string, unknown][] = Object.entries(corrected.arguments.$types ?? {});
  types.push(...named(earlier.$types, /^\/\$(self|context)(\/|$)/));
  const fields = named(earlier, /^\$(function|self|context)$/);
  if (types.length) fields.push(["$types", Object.fromEntries(types)]);
  return { ...corrected, arguments: { ...corrected.arguments, ...Object.fromEntries(fields) } };
}

/** Describes a call. It reads all values before it returns its promise, so a later change has no effect. */
export async function describe(
  identity: Identity,
  tool: string,
  args: unknown,
  options: ReadOptions & ShowOptions,
): Promise<Described> {
  return new Snapshot(tool, options.exact ? args : copy(args), options).describe(identity, options);
}

/** Makes a fact part of a call's identity without showing it. */
export async function binding(described: Described, fact: string | undefined): Promise<Described> {
  return fact === undefined ? described : { ...described, unseen: await hashOf([described.unseen, fact]) };
}

/** The hash is keyed, so that nobody can test a guess against the log. */
export async function hashOfStates(identity: Identity, tool: string, states: string[]): Promise<string | undefined> {
  return states.length ? hide(await identity.signer(), "", tool, ["$state"], JSON.stringify(states)) : undefined;
}

/** The values of a call at one moment. */
export class Snapshot {
  readonly unnamed: Unnamed[];
  /** Whether $self leaves out properties of the receiver. */
  readonly isAbridged: boolean;
  /** Whether the program has said what the call acts on. */
  readonly isNamed: boolean;
  readonly #own: Shape;
  readonly #around = new Map<string, Shape>();
  readonly #exact: boolean;

  /** Throws InputError for arguments that cannot be described. */
  constructor(
    private readonly tool: string,
    args: unknown,
    options: ReadOptions,
  ) {
    const { converter, exact = false, unordered = false, self, receiver, context, thread } = options;
    const reader = new Reader(converter, exact);
    this.#exact = exact;
    this.#own = readArguments(reader, args, !unordered);
    if (receiver !== undefined || self !== undefined) this.#around.set("$self", readReceiver(reader, options));
    if (context !== undefined) this.#around.set("$context", reader.named(context));
    if (thread !== undefined) this.#around.set("$thread", reader.named(thread));
    const shown = this.#around.get("$self");
    this.isAbridged = shown?.partial !== undefined;
    this.isNamed = context !== undefined || receiver !== undefined || (shown !== undefined && !shown.unnamed);
    this.unnamed = [...within({ value: [this.#own, ...this.#around.values()] })].flatMap((part) => part.unnamed ?? []);
  }

  equals(other: Snapshot): boolean {
    return sameShape(this.#own, other.#own) && sameShape({ value: this.#around }, { value: other.#around });
  }

  async describe(identity: Identity, { server, secrets = [], wide, beforeOutputs }: ShowOptions): Promise<Described> {
    const around = new Map(this.#around);
    const earlier = beforeOutputs && around.get("$self")?.beforeOutputs;
    if (earlier) around.set("$self", earlier);
    markSecrets(this.#own, secrets, "none");
    for (const [name, shape] of around) {
      if (name === "$thread") continue;
      markSecrets(shape, secrets, "chosen");
      markLarge(shape);
    }
    const own = partsOf(this.#own).map(([name, part]): [string, Shape] => [
      reserved.test(name) ? `$${name}` : name,
      part,
    ]);
    const call = { ...this.#own, value: new Map([...own, ...around]) };
    const self = around.get("$self");
    if (self?.wide !== undefined && (wide ?? self.wide)) {
      const name = new Map(partsOf(self).map(([field, id]) => [field, { ...id, secret: true }]));
      call.value.set("$self", { ...self, value: name });
    }
    for (const part of within(call)) {
      if (part.partial) warnUnbound(this.tool, `all the state of its ${part.partial}`, naming);
      if (!this.#exact) delete part.notes; // the hash of a secret would cover them
    }
    const hidden = async (path: readonly string[], text: string) =>
      hide(await identity.signer(), server, this.tool, path, text);
    const { json, types, notes } = await show(call, [], hidden);
    const state = await hashOfStates(identity, this.tool, this.unnamed.map((object) => object.state));
    return {
      tool: this.tool,
      arguments: { ...(json as object), ...(types.length > 0 && { $types: Object.fromEntries(types) }) },
      unseen: notes.length ? await hashOf(notes) : "",
      ...(state && { state }),
    };
  }
}

const naming = "give that object a describeAs method, or the client a converter";

function readReceiver(reader: Reader, { self, receiver, outputs = [], lasting }: ReadOptions): Shape {
  const owner = (receiver ?? self) as object;
  const counters = outputs.filter((name) => lasting && ["number", "bigint"].includes(typeof stored(owner, name)));
  if (receiver === undefined) return reader.receiver(self, counters);
  const shape = reader.named(receiver);
  // Code that has another reference to the receiver may read its outputs.
  return reader.shared.has(receiver) ? shape : withoutOutputs(shape, outputs, owner, counters);
}

function readArguments(reader: Reader, args: unknown, ordered: boolean): Shape {
  const shape = typeof args === "object" && args !== null ? reader.arguments(args, ordered) : undefined;
  const isNamed = shape?.value instanceof Map && shape.type !== "instance" && !shape.secret && !(args instanceof Map);
  if (shape && isNamed) return shape;
  throw new InputError(
    "malformed",
    "the arguments are not one object with fields",
    "give them by name, such as { cents: 7 }",
  );
}
