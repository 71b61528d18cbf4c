// Arranges items as a timeline for each run.
import type { Item } from "./feed.js";
import { joined } from "./join.js";

/** The items of one run of an agent, or neighbouring items of one day that belong to no run. */
export interface Group {
  run: string | undefined;
  items: [Item, ...Item[]];
}

/** Fewer routine calls in a row than this are not worth folding. */
const shortestFold = 4;

export const isRoutine = (item: Item) => item.kind === "call" && ["allowed", "deferred"].includes(item.result ?? "");

/** Groups items, newest first. An agent names its own runs, so those of two agents stay apart. */
export function groupByRun(items: Item[]): Group[] {
  const groups: Group[] = [];
  const byKey = new Map<string, Group>();
  for (const item of joined(items).sort((a, b) => b.time_ms - a.time_ms)) {
    const key = JSON.stringify(item.run ? [item.actor, item.run] : new Date(item.time_ms).toDateString());
    const open = byKey.get(key);
    if (open && (item.run !== undefined || open === groups.at(-1))) {
      open.items.push(item);
      continue;
    }
    const group: Group = { run: item.run, items: [item] };
    groups.push(group);
    byKey.set(key, group);
  }
  return groups;
}

/** Puts each long stretch of routine calls into a list of its own. */
export function foldRoutine(items: Item[]): (Item | Item[])[] {
  const stretches: Item[][] = [];
  for (const item of items) {
    const last = stretches.at(-1);
    if (isRoutine(item) && last?.[0] && isRoutine(last[0])) last.push(item);
    else stretches.push([item]);
  }
  return stretches.flatMap((stretch): (Item | Item[])[] => (stretch.length < shortestFold ? stretch : [stretch]));
}
