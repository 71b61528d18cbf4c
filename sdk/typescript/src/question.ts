// A call with its rule: what a program puts to the approvers, with or without an id.
import { describe, type Described } from "./arguments.js";
import { ignoreRefusal, type Caller } from "./caller.js";
import { hashOf } from "./canonical.js";
import type { ToolCall } from "./decision.js";
import { InputError, PendingError, RefusedError } from "./errors.js";
import { offersStanding, requireOf, termsOf, type Require, type Rule, type Terms } from "./rule.js";
import { scopeOf, type Scope } from "./scope.js";
import type { Session } from "./session.js";
import type { RegistryDomainResult, RegistryGetResult } from "./types.js";
import type { Topic } from "./watch.js";

export class Question {
  readonly require: Require;
  /** Whether a new standing approval can replace the call's round. False once the cluster has refused that. */
  releasable: boolean;

  private constructor(
    readonly call: Omit<ToolCall, "id">,
    readonly unseen: string,
    readonly key: string,
    readonly rule: Rule,
    readonly terms: Terms,
    readonly termsSha256: string,
    readonly scope: Scope | undefined,
  ) {
    this.require = requireOf(rule);
    // The cluster checks neither of these two, so a release could end the only round that can meet them.
    this.releasable = scope !== undefined && !rule.rule && !rule.operators;
  }

  /** Throws InputError for a call or a rule that cannot be used. */
  static async create(session: Session, described: Described, given: Rule): Promise<Question> {
    const [terms, rule] = [termsOf(given, session.settings.id), structuredClone({ ...given })];
    const call = {
      type: "tool_call" as const,
      ...namesOf(session, described.tool, rule),
      arguments: described.arguments,
    };
    const scope = offersStanding(rule) ? await scopeOf(described, rule.mayVary ?? true) : undefined;
    const key = described.key ?? (await keyOf(described, call.server));
    return new Question(call, described.unseen, key, rule, terms, await proposalHash(terms), scope);
  }

  /** The body of gate.use, for a question that has a scope. */
  use({ session }: Caller, call: ToolCall): object {
    const offer = { parts: [this.scope], scopes: [this.scope], timeout_ms: this.terms.timeoutMs };
    return { ...offer, call, run: session.run, terms_sha256: this.termsSha256 };
  }

  /** Whether a standing approval would release the call. This only spares the log an action that releases nothing. */
  async isCovered(caller: Caller): Promise<boolean> {
    if (!this.releasable) return false;
    const { server, tool } = this.call;
    const releasing = { server, tool, terms_sha256: this.termsSha256, run: caller.session.run, parts: [this.scope] };
    const covers = ({ standing }: { standing: unknown[] | null }) => Boolean(standing?.length);
    const claims = await caller.canvass("gate.standing", { releasing }, covers).catch(ignoreRefusal);
    return claims?.includes(true) ?? false;
  }

  /** Refuses a rule that the registry shows nobody could meet. One node's word is not enough for that. */
  async checkApprovers(caller: Caller): Promise<void> {
    await this.checkRule(caller);
    const { domain, approvals, vetoers = [] } = this.terms;
    const [voters, fix] = [new Set(this.terms.voters), "correct the rule; the request is unchanged"];
    for (const id of new Set([...voters, ...vetoers])) {
      const active = await caller.canvass("registry.get", { id }, (found: RegistryGetResult) => found.active);
      if (active.includes(true)) continue;
      voters.delete(id);
      if (!active.includes(false) || (!domain && voters.size < approvals))
        throw new RefusedError("invalid_proposal", `${id} is not an active principal`, fix, { principal: id });
    }
    const hasHolder = (found: { principals: unknown[] | null }) => Boolean(found.principals?.length);
    if (domain && !(await caller.canvass("registry.list", { domain, limit: 1 }, hasHolder)).includes(true))
      throw new RefusedError("invalid_proposal", `nobody holds a grant in ${domain}`, fix);
  }

  /** Nobody is asked for an approval that could not meet the required rule. */
  async checkRule(caller: Caller): Promise<void> {
    const [{ rule }, { domain }] = [this.rule, this.terms];
    if (!rule) return;
    const [name, least = 1] = rule.split("@");
    await caller.query("registry.domain", { domain }, ({ version: now }: RegistryDomainResult) => {
      if (now && now.domain === name && (now.reset ?? 0) <= Number(least) && Number(least) <= now.version) return;
      const reset = now?.reset ? `, reset at version ${now.reset}` : "";
      const applies = now ? `${now.domain}@${now.version}${reset}` : "no record";
      const message = `${domain} has ${applies}, so no approval could meet ${rule}`;
      throw new RefusedError("other_rule", message, `compare rule with \`deliberd domain show ${domain}\``);
    });
  }
}

/** Describes a call that the program carries out itself, so that only its arguments are known. */
export function describeCall(
  session: Session,
  tool: string,
  args: object,
  rule: Rule,
  thread?: string,
): Promise<Described> {
  termsOf(rule, session.settings.id);
  const { server } = namesOf(session, tool, rule);
  return describe(session.settings, tool, args, {
    server,
    converter: session.converter,
    secrets: rule.secrets,
    thread,
  });
}

function namesOf(
  { settings }: Session,
  tool: string,
  { server, reason }: Rule,
): Pick<ToolCall, "server" | "tool" | "reason"> {
  const names = { server: server ?? settings.id, tool, ...(reason && { reason }) };
  if (Object.values(names).every((name) => name && typeof name === "string")) return names;
  throw new InputError("malformed", "tool, server and reason are not all strings", "correct the call");
}

export function withoutHistory(args: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(args).filter(([name]) => name !== "$earlier"));
}

/** Identifies the call of a request. It covers neither reason nor rule, so that a deploy orphans nothing. */
export function keyOf(described: Described, server: string): Promise<string> {
  return hashOf([server, described.tool, withoutHistory(described.arguments), described.unseen]);
}

export const proposalHash = (body: object): Promise<string> => hashOf(body, "agora.propose ");

/** The events after which a waiting call has to look at its round again. */
export function topicsOf(subject: string, releasable: boolean): Topic[] {
  const own = ["agora.resolved", "gate.changed", "gate.resumed"].map((type): Topic => [type, subject]);
  return releasable ? [...own, ["gate.allowed"]] : own;
}

export function undecided(subject: string, id: string): PendingError {
  const fix = `answer it in the console or with \`deliberd approve ${subject} --as APPROVER\`, then make the same call again`;
  return new PendingError("undecided", `the request ${subject} waits for approval`, fix, { subject, id });
}
