// Repeated choices, checked without a browser.
import { expect, test } from "@playwright/test";
import { unknownOutcome } from "../src/api/errors.js";
import type { Action } from "../src/api/types.js";
import { Writes } from "../src/identity/writes.js";

/** A page and the log of its cluster, which runs each action once. */
function cluster() {
  const [writes, log] = [new Writes(), [] as Action[]];
  const choose = (kind: string, lost?: "request" | "response") =>
    writes.send(kind, 0, () => Promise.resolve({ kind } as Action), (action) => {
      if (lost !== "request" && !log.includes(action)) log.push(action);
      return lost ? Promise.reject(unknownOutcome("lost")) : Promise.resolve({ seq: log.indexOf(action) + 1 });
    });
  return { choose, ran: () => log.map(({ kind }) => kind) };
}

test("a choice that ran before a later one is not reported as made again", async () => {
  const { choose, ran } = cluster();
  await expect(choose("allow", "response")).rejects.toThrow("lost");
  await choose("revoke");
  await expect(choose("allow")).rejects.toMatchObject({ code: "already_recorded" });
  expect(ran()).toEqual(["allow", "revoke"]);
  await choose("allow");
  expect(ran()).toEqual(["allow", "revoke", "allow"]);
});

test("a repeated choice succeeds if no other has run after it", async () => {
  const { choose, ran } = cluster();
  await expect(choose("allow", "request")).rejects.toThrow("lost");
  await choose("revoke");
  await expect(choose("allow", "response")).rejects.toThrow("lost");
  await Promise.all([choose("allow"), choose("allow")]);
  expect(ran()).toEqual(["revoke", "allow"]);
});

test("a repeated choice is not reported as made while a later one is unsettled", async () => {
  const { choose, ran } = cluster();
  await expect(choose("allow", "response")).rejects.toThrow("lost");
  await expect(choose("revoke", "response")).rejects.toThrow("lost");
  await expect(choose("allow")).rejects.toMatchObject({ code: "already_recorded" });
  await choose("revoke");
  expect(ran()).toEqual(["allow", "revoke"]);
});
