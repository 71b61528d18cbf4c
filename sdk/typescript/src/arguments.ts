// Describes a call: all that decides what it does, as the approvers see it. See docs/reference/sdk-calls.md.
import { hashOf } from "./canonical.js";
import { copy } from "./copy.js";
import { InputError } from "./errors.js";
import { instanceOf, warnOfInstance } from "./instances.js";
import { hide, markLarge, markSecrets } from "./secrets.js";
import type { Settings } from "./settings.js";
import { anonymous, dropNotes, partsOf, sameShape, type Shape } from "./shape.js";
import { show } from "./shown.js";
import type { Tallies } from "./tallies.js";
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
}

/** How the values of a call are read. */
export interface ReadOptions {
  converter?: Converter | undefined;
  /** Whether a function runs with these very values, which are then a private copy. Only then is `unseen` computed. */
  exact?: boolean;
  /** Whether the order of the arguments' keys is left out, because they have been stored as JSON. */
  unordered?: boolean;
  /** Tells the function apart from others with the tool's name. */
  function?: string | undefined;
  receiver?: unknown;
  /** The receiver's counters and logs, which may change while the call waits. */
  tallies?: Tallies;
  /** Whether the counters are left out, because the call has an id, which outlasts their values. */
  withoutCounters?: boolean;
  context?: unknown;
  /** Whether the program has named the receiver, or the context, in order to show it. */
  chosenReceiver?: boolean;
  chosenContext?: boolean;
  thread?: string | undefined;
}

/** How they are shown. */
export interface ShowOptions {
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

/** Describes a call. It reads all values before it returns its promise, so a later change has no effect. */
export async function describe(
  identity: Identity,
  tool: string,
  args: unknown,
  options: ReadOptions & ShowOptions,
): Promise<Described> {
  return new Snapshot(tool, options.exact ? args : copy(args), options).describe(identity, options);
}

/** The values of a call at one moment. */
export class Snapshot {
  /** The instance of the receiver, if it has tallies. */
  readonly owner: string = "";
  readonly #own: Shape;
  readonly #around = new Map<string, Shape>();
  /** As #around, with instances in place of the receiver's tallies. */
  readonly #steady: Map<string, Shape>;
  readonly #exact: boolean;
  readonly #chosen: Record<string, boolean | undefined>;

  /** Throws InputError for arguments that cannot be described. */
  constructor(
    private readonly tool: string,
    args: unknown,
    options: ReadOptions,
  ) {
    const { converter, exact = false, unordered = false, receiver, context, thread } = options;
    const reader = new Reader(converter, exact);
    this.#exact = exact;
    this.#chosen = { $self: options.chosenReceiver, $context: options.chosenContext };
    this.#own = readArguments(reader, args, !unordered);
    const around = { $function: options.function, $self: receiver, $context: context, $thread: thread };
    for (const [name, value] of Object.entries(around)) {
      if (value !== undefined) this.#around.set(name, reader.surrounding(value));
    }
    this.#steady = new Map(this.#around);
    const self = this.#around.get("$self");
    // Code that has another reference to the receiver may read its tallies.
    const tallies = reader.shared.has(receiver) ? undefined : options.tallies;
    if (!self || !tallies?.size) return;
    this.owner = instanceOf(receiver as object);
    this.#steady.set("$self", withFields(self, (fields) => fields.map((field) => steady(field, tallies))));
    if (!options.withoutCounters) return;
    this.#around.set("$self", withFields(self, (fields) => fields.filter(([name]) => tallies.get(name) !== receiver)));
  }

  equals(other: Snapshot): boolean {
    return sameShape(this.#own, other.#own) && sameShape({ value: this.#steady }, { value: other.#steady });
  }

  /** A hash of the call without its function, tallies and instances, and the names of the last. */
  async outline(): Promise<{ hash: string; instances: string[] }> {
    const instances: string[] = [];
    const around = new Map([...this.#steady].filter(([name]) => name !== "$function"));
    const call = anonymous({ value: [this.#own, { value: around }] }, instances);
    const hash = await show({ ...call, secret: true }, [], (_, text) => hashOf(text));
    return { hash: String(hash.json), instances };
  }

  async describe(identity: Identity, { server, secrets = [] }: ShowOptions): Promise<Described> {
    markSecrets(this.#own, secrets, "none");
    for (const [name, chosen] of Object.entries(this.#chosen)) {
      markSurrounding(this.#around.get(name), secrets, chosen);
    }
    const own = partsOf(this.#own).map(([name, part]): [string, Shape] => [
      reserved.test(name) ? `$${name}` : name,
      part,
    ]);
    const call = { ...this.#own, value: new Map([...own, ...this.#around]) };
    warnOfInstances(call);
    if (!this.#exact) dropNotes(call); // the hash of a secret would cover them
    const hidden = async (path: readonly string[], text: string) =>
      hide(await identity.signer(), server, this.tool, path, text);
    const { json, types, notes } = await show(call, [], hidden);
    return {
      tool: this.tool,
      arguments: { ...(json as object), ...(types.length > 0 && { $types: Object.fromEntries(types) }) },
      unseen: notes.length ? await hashOf(notes) : "",
    };
  }
}

type Field = [name: string, part: Shape];

/** Changes the properties of a receiver. The shape of one that a converter has replaced stays as it is. */
function withFields(self: Shape, change: (fields: Field[]) => Field[]): Shape {
  if (self.behind) return { ...self, behind: withFields(self.behind, change) };
  if (!(self.value instanceof Map) || self.type?.includes(" described")) return self;
  return { ...self, value: new Map(change([...self.value])) };
}

function steady([name, part]: Field, tallies: Tallies): Field {
  const destination = tallies.get(name);
  return [name, destination ? { value: `receiver ${instanceOf(destination)}`, random: true } : part];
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

function markSurrounding(shape: Shape | undefined, secrets: readonly string[], chosen = false): void {
  if (!shape) return;
  markSecrets(shape, secrets, chosen ? "chosen" : "surroundings");
  markLarge(shape);
}

function warnOfInstances(shape: Shape): void {
  const advice = "to name it, give it a describeAs method or give the client a converter";
  if (shape.instance) warnOfInstance(`a value of the type ${shape.instance}`, advice);
  if (shape.behind) warnOfInstances(shape.behind);
  for (const [, part] of partsOf(shape)) warnOfInstances(part);
}
