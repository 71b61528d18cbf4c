// The answer form gives back the same jobs as the node.
import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { AnswerDraft, type Taps } from "../src/room/answer-draft.js";
import type { Overview } from "../src/room/overview-types.js";

interface Case extends Pick<Overview, "state" | "when"> {
  name: string;
  saved: Taps["times"];
  answers: Taps["times"];
  refused: string[];
}

const file = new URL("../../internal/service/roomview/testdata/giveback.json", import.meta.url);
const { room, cases } = JSON.parse(readFileSync(file, "utf8")) as { room: Overview; cases: Case[] };

for (const { name, state, when, saved, answers, refused } of cases) {
  test(name, () => {
    const overview = { ...room, state, when, you: { ...room.you, times: saved } };
    const draft = new AnswerDraft(overview, { times: answers, jobs: {} });
    expect(room.jobs.filter((job) => draft.want(job) === "refuse").map(({ id }) => id)).toEqual(refused);
  });
}
