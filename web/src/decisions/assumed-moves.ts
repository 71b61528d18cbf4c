// The moves where the node refuses the query, as after a failover to a node of an earlier release.
// They follow from the person's requests and roles. The cluster may refuse one, and then says why.
import { query } from "../api/index.js";
import { current } from "../identity/index.js";
import { isObject } from "../ui/value.js";
import type { Decision } from "./decision.js";
import type { Move } from "./moves.js";
import type { Ask, RoundView } from "./wire.js";

/** The passkey that a rule pins for the person, or else any of theirs if one is required. */
function passkeysOf(me: string, pins: unknown, required?: unknown): string[] | undefined {
  const pin = isObject(pins) ? pins[me] : undefined;
  if (typeof pin === "string") return [pin];
  return required ? [] : undefined;
}

function answersTo({ kind, context: c = {} }: Ask, me: string): Move[] {
  const plain = { kind, passkeys: passkeysOf(me, c.passkeys) };
  const needs = (c.needsReason ?? c.needs_reason) ? ["reason"] : [];
  const yes = { kind, needs, passkeys: passkeysOf(me, c.passkeys, c.needsPasskey ?? c.passkey) };
  const choices = (...all: string[]) => all.map((choice) => ({ ...plain, choice }));
  const targets = (list: unknown, name: string) =>
    ((list ?? []) as Record<string, string>[]).map((item) => ({ kind, target: item[name] }));
  const among = (list: unknown) => Array.isArray(list) && list.includes(me);
  switch (kind) {
    case "agora.vote": return [{ ...yes, choice: "yes" }, ...choices("no", "abstain")];
    case "acp.respond": return choices("endorse", "challenge");
    case "acp.resolve": return [{ ...yes, choice: "approved" }, ...choices("rejected")];
    case "deliberatic.position": return [plain, { kind: "deliberatic.done" }, { kind: "deliberatic.decline" }];
    case "deliberatic.evidence": return [{ kind: "deliberatic.done" }];
    case "deliberatic.confirm": return choices("accept", "reject").map((m) => ({ ...m, target: c.winner as string }));
    case "deliberatic.review": return [...targets(c.positions, "id"), ...choices("none")];
    case "deliberatic.vote": return [...targets(c.texts, "hash"), ...choices("none")];
    case "registry.set_domain": {
      const withdraw = { ...plain, kind: "registry.withdraw_domain" };
      if (among(c.awaits)) return [yes, withdraw];
      return c.by === me || among(c.agreed) ? [withdraw] : [];
    }
    case "registry.withdraw_domain": {
      const agree = { kind: "registry.agree_reset", passkeys: among(c.with_passkey) ? [] : undefined };
      return [...(among(c.awaits) ? [agree] : []), ...(among(c.owners) ? [plain] : [])];
    }
    default: return [plain];
  }
}

function onArguments({ round, state, arguments: all }: RoundView, me: string): Move[] {
  if (!round.participants.some(({ id }) => id === me)) return [];
  const collecting = state.phase === "collecting";
  const own = collecting ? ["evidence", "withdraw"] : state.phase === "prepare" ? ["evidence"] : [];
  const others = collecting ? ["support", "challenge"] : [];
  return all.filter((a) => !a.withdrawn_ms)
    .flatMap((a) => (a.author === me ? own : others).map((verb) => ({ kind: `deliberatic.${verb}`, target: a.id })));
}

function byRole(d: Decision, me: string): Move[] {
  if (d.kind === "deliberatic") return onArguments(d.view, me);
  if (d.kind !== "agora") return [];
  const { emergency, passkeys, passkey } = d.view.panel ?? {};
  const alone = { kind: "agora.vote", choice: "emergency", passkeys: passkeysOf(me, passkeys, passkey) };
  const callOff = { kind: "agora.veto", passkeys: passkeysOf(me, passkeys) };
  return [...(emergency?.includes(me) ? [alone] : []), ...(d.owner === me ? [callOff] : [])];
}

export async function assumedMoves(shown: Decision | Ask): Promise<Move[]> {
  const me = current()?.id ?? "";
  if (!("view" in shown)) return answersTo(shown, me);
  const { asks } = await query<{ asks: Ask[] }>("agent.inbox");
  const about = asks.filter((ask) => ask.subject === shown.id && ask.kind.startsWith(`${shown.kind}.`));
  return [...about.flatMap((ask) => answersTo(ask, me)), ...(shown.ended ? [] : byRole(shown, me))];
}
