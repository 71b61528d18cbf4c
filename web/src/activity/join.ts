// Shows a held or covered call once, as the cluster's item. The rule is that of `deliberd activity`:
// cmd/deliberd/internal/activitycmd/join.go gives the reasons, and its test vectors apply here too.
import type { Item } from "./feed.js";

/** Takes and returns items newest first. */
export function joined(all: Item[]): Item[] {
  const items = all.map((item) => ({ ...item }));
  const vouched = new Map<string, Item[]>();
  for (const item of items.filter(({ kind }) => kind === "decision" || kind === "standing")) {
    const key = JSON.stringify([item.actor, item.subject]);
    vouched.set(key, [...(vouched.get(key) ?? []), item]);
  }
  const freeFor = (row: Item) =>
    vouched.get(JSON.stringify([row.actor, row.call?.subject]))?.filter(({ call }) => !call) ?? [];
  const rows = rowsInTurn(items);
  const taken = new Set<Item>();
  for (const row of rows) {
    const item = nearest(row, freeFor(row));
    if (!item) continue;
    Object.assign(item, { call: row.call }, placeOf(item, row));
    taken.add(row);
  }
  for (const row of rows) {
    for (const item of freeFor(row).filter(({ run }) => !run)) Object.assign(item, placeOf(item, row));
  }
  return items.filter((item) => !taken.has(item));
}

function rowsInTurn(newestFirst: Item[]): Item[] {
  const rows = newestFirst.filter(({ kind }) => kind === "call");
  const held = rows.filter(({ result }) => result !== "standing");
  return [...held.reverse(), ...rows.filter(({ result }) => result === "standing")];
}

function nearest(row: Item, items: Item[]): Item | undefined {
  const distance = (item: Item) => Math.abs(item.time_ms - row.time_ms);
  const fits = (item: Item) => item.result === row.result && (item.kind !== "standing" || item.index <= row.index);
  return items.filter(fits).sort((a, b) => distance(a) - distance(b))[0];
}

const placeOf = (item: Item, row: Item) => ({ run: item.run ?? row.run, project: item.project ?? row.project });
