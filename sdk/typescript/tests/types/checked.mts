// What the types refuse, and what they know.
import type { Client, Request } from "deliberd";

export async function answer(request: Request) {
  // @ts-expect-error: neither the field nor the kind exists
  await request.answer({ choise: "yess" }, "agora.vot");
  // @ts-expect-error: no such kind
  await request.answer({ choice: "yes" }, "agora.vot");
  // @ts-expect-error: no such field
  await request.answer({ choise: "yes" });
  // @ts-expect-error: no such value
  await request.answer({ choice: "yess" });
  // @ts-expect-error: a field of another kind
  await request.answer({ accept: true }, "agora.vote");
  // @ts-expect-error: not a boolean
  await request.answer({ accept: "yes" });
  // @ts-expect-error: no such field, further down
  await request.answer({ answer: "A", evidence: [{ type: "performance", valeu: 1 }] });
  const misspelled = { choice: "yes", raeson: "fine" };
  if (request.kind === "agora.vote") {
    // @ts-expect-error: a field of another kind than the request's
    await request.answer({ accept: true });
    // @ts-expect-error: no such field, in a variable
    await request.answer(misspelled);
  }
}

export async function follow(client: Client): Promise<string | undefined> {
  for await (const event of client.events()) {
    // @ts-expect-error: no such event
    if (event.type === "agora.resolvd") continue;
    if (event.type === "agora.resolved") return event.data.resolution.outcome;
    // @ts-expect-error: the field of another event
    if (event.type === "agora.voted") return event.data.resolution as string;
  }
  const { event } = await client.prove(1);
  return event?.type === "deliberatic.decided" ? event.data.asked?.question : undefined;
}
