// Release 0.5.0 described all of a receiver. This keeps its programs working, and recognizes the calls that it made.
import type { Described } from "./arguments.js";
import { ignoreRefusal, type Caller } from "./caller.js";
import { canonical, isPlain } from "./canonical.js";
import { isHidden } from "./credentials.js";
import { instanceOf } from "./instances.js";
import { partsOf, textOf, type Shape } from "./shape.js";
import type { AgoraGetResult, AgoraListItem } from "./types.js";

type Json = Described["arguments"];

/** The rounds of one tool differ little in what they hide, so a few examples are enough. */
const maxExamples = 8;

const isCounter = ({ value, type }: Shape) => typeof value === "number" || type === "bigint";

/** Makes the outputs of a receiver unnamed. The shape of one that a converter has replaced stays as it is. */
export function withoutOutputs(self: Shape, names: readonly string[], receiver: object, counters: string[]): Shape {
  const state = self.behind ?? self;
  const isOutput = ([name, part]: [string, Shape]) =>
    names.includes(name) && (isCounter(part) || Array.isArray(part.value));
  const outputs = partsOf(state).filter(isOutput);
  if (!outputs.length || self.type?.includes(" described")) return self;
  state.value = new Map(partsOf(state).filter((field) => !isOutput(field)));
  const hashed = outputs.filter(([name]) => !counters.includes(name)).map(([, part]) => part);
  state.unnamed ??= { instance: instanceOf(receiver), state: textOf(hashed) };
  return { ...self, partial: self.type ?? "receiver" };
}

/** Today's call shows the function's name beside an abridged receiver. That of 0.5.0 had none, or a random one. */
const isOlder = ({ $function }: Json) => typeof $function !== "string" || /^function [\da-f]{24}$/.test($function);

/** The text of a call without some of its fields and their types. */
export function textWithout(call: Json, ...fields: string[]): string {
  const kept = (object: unknown, fieldOf: (name: string) => string) =>
    Object.fromEntries(Object.entries(object ?? {}).filter(([name]) => !left.includes(fieldOf(name))));
  const left = ["$earlier", "$types", ...fields];
  return canonical([kept(call, (name) => name), kept(call.$types, (pointer) => pointer.split("/")[1] ?? "")]);
}

const classOf = ({ $types }: Json) => (Object($types) as Record<string, string>)["/$self"]?.split(" ")[0];

/** Whether 0.5.0 has recorded this call: with the same arguments, and a receiver that has all that is named today. */
export function isOlderForm(recorded: Json, call: Json): boolean {
  if (!isOlder(recorded) || isOlder(call) || recorded.$self === undefined) return false;
  if (textWithout(recorded, "$self", "$function") !== textWithout(call, "$self", "$function")) return false;
  const [was, now] = [recorded.$self, call.$self];
  if (!isPlain(was) || !isPlain(now)) return false;
  const isSame = ([name, value]: [string, unknown]) =>
    name === "$instance" || (name in was && canonical(was[name]) === canonical(value));
  return [classOf(call), "instance"].includes(classOf(recorded)) && Object.entries(now).every(isSame);
}

/** Whether 0.5.0 has recorded these arguments, with a receiver whose id cannot be compared with this one. */
export function mayBeOlderForm(recorded: Json, call: Json): boolean {
  if (!isOlder(recorded) || isOlder(call)) return false;
  const [was, now] = [recorded.$self, call.$self].map((self) => (Object(self) as Json).id);
  const isComparable = isPlain(recorded.$self) && (now === undefined || (was && isHidden(was) === isHidden(now)));
  return !isComparable && textWithout(recorded, "$self", "$function") === textWithout(call, "$self", "$function");
}

/** How 0.5.0 has lately shown the receivers of a tool. A node that lies can only make a call ask again. */
export async function olderReceivers(caller: Caller, tool: string, withinMs: number): Promise<unknown[]> {
  const read = async <R, T>(method: string, params: object, pick: (result: R) => T[]) =>
    (await caller.query(method, params, pick).then(pick, ignoreRefusal)) ?? [];
  const recent = ({ rounds }: { rounds: AgoraListItem[] | null }) =>
    (rounds ?? []).filter(({ createdAt }) => createdAt > Date.now() - withinMs).map(({ roundId }) => roundId);
  const having = (field: string) =>
    read("agora.list", { text: `${caller.me}/ ${tool} ${field}`, newest: true, limit: 200 }, recent);
  const receiverIn = ({ proposal }: AgoraGetResult) => [(proposal.action as { arguments?: Json }).arguments?.$self];
  const [all, todays] = await Promise.all([having("$self"), having("$function")]);
  const older = all.filter((roundId) => !todays.includes(roundId)).slice(0, maxExamples);
  const receivers = await Promise.all(older.map((roundId) => read("agora.get", { roundId }, receiverIn)));
  return receivers.flat().filter((self) => self !== undefined);
}

/** Gives a receiver the form of an example, which lacks the counters that its method only adds to. */
export function shapeLike(self: Shape, outputs: readonly string[], example: unknown): Shape {
  const state = self.behind ?? self;
  for (const [name, part] of partsOf(state)) {
    const isLeftOut = isPlain(example) && !self.behind ? !(name in example) : outputs.includes(name);
    if (isLeftOut && isCounter(part) && state.value instanceof Map) state.value.delete(name);
  }
  hideLike(self, example);
  return self;
}

function hideLike(shape: Shape, example: unknown): void {
  shape.secret ||= isHidden(example);
  for (const [step, part] of partsOf(shape)) hideLike(part, (Object(example) as Json)[step]);
}
