// The console joins calls to decisions as the command does.
import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import type { Item } from "../src/activity/feed.js";
import { joined } from "../src/activity/join.js";

const file = new URL("../../cmd/deliberd/internal/activitycmd/testdata/join.json", import.meta.url);
const cases = JSON.parse(readFileSync(file, "utf8")) as { name: string; items: Item[]; lines: string[] }[];

const lineOf = (item: Item) =>
  [item.kind, item.time_ms, item.call?.call, item.run, item.project].filter(Boolean).join(" ");

for (const { name, items, lines } of cases) {
  test(name, () => expect(joined(items).map(lineOf)).toEqual(lines));
}
