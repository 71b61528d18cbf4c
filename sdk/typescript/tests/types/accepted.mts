// Correct uses that the types must accept.
import type { AgoraVoteParams, Client, LogEvent, Request } from "deliberd";

export async function answer(request: Request, kind: string, loose: object, record: Record<string, unknown>) {
  const widened = { choice: "yes", reason: undefined };
  const evidence = [{ type: "performance", value: 0.8, confidence: 0.2 }];
  const whole: AgoraVoteParams = { roundId: request.subject, choice: "no" };
  await request.answer();
  await request.answer(undefined, "deliberatic.done");
  await request.answer({ choice: "yes" });
  await request.answer(widened);
  await request.answer(whole);
  await request.answer(loose, kind);
  await request.answer(record);
  await request.answer({ choice: record.choice });
  await request.answer(JSON.parse(kind) as never, kind || undefined);
  await request.answer({ accept: true }, kind);
  await request.answer(kind ? widened : { accept: true });
  await request.answer({ answer: { plan: [1] }, facts: { cost: 1 }, evidence, final: true }, "deliberatic.position");
  if (request.kind === "agora.vote") await request.answer({ choice: kind ? "yes" : "abstain" });
  if (request.kind === "agora.vote") await request.answer({ reason: "no" }, "agora.veto");
  if (request.kind.startsWith("acp.")) await request.answer({ response_type: "endorse", confidence: 0.9 });
  const { answer } = request;
  await answer(widened);
  return answer satisfies (body?: object, kind?: string) => Promise<unknown>;
}

export const forward = <Body extends object>(request: Request, body: Body, kind?: string) => request.answer(body, kind);

export const agree = <Asked extends Request>(request: Asked) => request.answer({ choice: "yes" });

export const wrapped = ({ answer }: Request) => ({ answer }).answer({ accept: true });

interface Stored extends LogEvent {
  seen: boolean;
}

export async function follow(client: Client, wanted: string, stored: Stored[]) {
  for await (const event of client.events()) {
    stored.push({ ...event, seen: event.type === wanted });
    if (event.type === "registry.registered" || event.type === "withheld" || event.type === "entry") continue;
    if (event.type === "agora.resolved") return (event.data as { resolution: { outcome: string } }).resolution.outcome;
    if (event.type === "deliberatic.decided") return (event.data as Record<string, unknown>).answer;
  }
  return undefined;
}
