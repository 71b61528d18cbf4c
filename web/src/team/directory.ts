// The principals, grants and records of the cluster. A few queries read them, however many people there are.
import type * as api from "../api/generated.js";
import { ApiError, query, type LogEvent, type Principal, type SecondaryKey } from "../api/index.js";
import { current, whySignedOut, type Identity } from "../identity/index.js";
import { encloses, groupsOf, type DomainView, type Group, type Rule } from "./records.js";

export type Grant = api.RegistryGrantsItem;

/** A claimed pattern, or one with a record of its own. */
export interface Domain extends DomainView {
  domain: string;
  owners: string[];
}

async function listAll<T>(method: string, field: string): Promise<T[]> {
  const all: T[] = [];
  let after: string | undefined;
  do {
    const page = await query<Record<string, T[]> & { next?: string }>(method, { limit: 500, after });
    all.push(...(page[field] ?? []));
    after = page.next;
  } while (after);
  return all;
}

export async function fetchDomain(domain: string): Promise<Domain> {
  const view = await query<DomainView>("registry.domain", { domain });
  return { ...view, domain, owners: view.owners ?? [] };
}

async function fetchDomains(): Promise<Domain[]> {
  const rows = await listAll<api.RegistryDomainsItem>("registry.domains", "domains");
  return Promise.all(rows.map((row) => fetchDomain(row.domain)));
}

const passkeyRules = ({ record }: Domain) => [record?.rule, record?.change].filter((rule) => rule?.passkey);

/** Whether a rule asks this person for a passkey. Most clusters have no such rule, and are spared the other queries. */
export async function needsPasskey(id: string) {
  if ((await fetchDomains()).flatMap(passkeyRules).length === 0) return false;
  const directory = await Directory.fetch();
  return directory.domains.some((domain) => passkeyRules(domain).some((rule) =>
    directory.seats(rule, domain.owners).flat().includes(id) || Object.hasOwn(rule?.emergency ?? {}, id)));
}

export const fetchKeys = async (id: string) => (await query<{ keys: SecondaryKey[] }>("registry.keys", { id })).keys;

/** A read that the cluster may refuse, because of who asks. */
export const ifPermitted = <T>(read: Promise<T>) =>
  read.catch((error: unknown) => {
    if (error instanceof ApiError && !error.transient) return undefined;
    throw error;
  });

export const changesDirectory = (event: LogEvent) => /^(registry|membership)\./.test(event.type);

/** `deliberd sso` registers itself as a human, because only those have devices. */
export const isService = ({ id, kind, operator }: Principal) =>
  kind === "human" && id.startsWith(operator) && /^::sso(-\d+)?$/.test(id.slice(operator.length));

interface Contents {
  me: Identity;
  /** This browser has the scope people. */
  lead: boolean;
  principals: Principal[];
  grants: Grant[];
  domains: Domain[];
}

export class Directory {
  readonly me: Identity;
  readonly lead: boolean;
  readonly domains: Domain[];
  /** Those who are not revoked, by id. */
  readonly active: Principal[];
  readonly #byId: Map<string, Principal>;
  readonly #grants: Map<string, Grant[]>;
  readonly #agents: Map<string, Principal[]>;

  constructor({ me, lead, principals, grants, domains }: Contents) {
    [this.me, this.lead, this.domains] = [me, lead, domains];
    this.active = principals.filter((one) => one.active);
    this.#byId = new Map(principals.map((one) => [one.id, one]));
    this.#grants = Map.groupBy(grants, (grant) => grant.principal);
    this.#agents = Map.groupBy(this.active.filter((one) => one.kind === "agent"), (agent) => agent.owner ?? "");
  }

  static async fetch(): Promise<Directory> {
    const me = current();
    if (!me) throw whySignedOut();
    const [keys, principals, grants, domains] = await Promise.all([
      fetchKeys(me.id),
      listAll<Principal>("registry.list", "principals"),
      listAll<Grant>("registry.grants", "grants"),
      fetchDomains(),
    ]);
    const lead = keys.some((key) => key.kid === me.jwk.kid && key.scope?.includes("people"));
    return new Directory({ me, lead, principals, grants, domains });
  }

  get(id: string) {
    return this.#byId.get(id);
  }

  get people() {
    return this.active.filter((one) => one.kind === "human" && !isService(one));
  }

  /** The records with a policy that this browser's operator owns. A team's members hold a grant on its claim. */
  get teams() {
    return this.domains.filter(({ domain, record, owners }) =>
      record?.policy && !domain.endsWith("*") && owners.includes(this.me.operator));
  }

  /** With "", the agents that have no owner. */
  agentsOf(owner: string) {
    return this.#agents.get(owner) ?? [];
  }

  grantsOf(id: string) {
    return this.#grants.get(id) ?? [];
  }

  manages(one: Principal) {
    return this.lead && one.active && one.kind !== "operator" && one.operator === this.me.operator;
  }

  /** An operator's people who have a device with the scope people. */
  leadsOf(operator: string) {
    return this.people.filter((one) => one.operator === operator && one.scopes?.includes("people"));
  }

  /** The grant with the longest pattern decides. */
  hasAuthority(id: string, domain: string) {
    const closeness = ({ pattern }: Grant) => (pattern === domain ? Infinity : pattern.length);
    const covering = this.grantsOf(id).filter((grant) => encloses(grant.pattern, domain));
    return Number(covering.toSorted((a, b) => closeness(b) - closeness(a))[0]?.authority) > 0;
  }

  /** A group's members, or the owners' principals who hold its domain now. */
  candidates({ members, holders }: Group, owners: string[]): string[] {
    if (!holders) return Object.keys(members ?? {}).sort();
    const holds = (one: Principal) => owners.includes(one.operator) && this.hasAuthority(one.id, holders);
    return this.active.filter(holds).map((one) => one.id);
  }

  /** The candidates of each group. Everybody counts only in the first group that has them. */
  seats(rule: Rule | undefined, owners: string[]): string[][] {
    const seated = new Set<string>();
    return groupsOf(rule).map((group) => {
      const ids = this.candidates(group, owners).filter((id) => !seated.has(id));
      for (const id of ids) seated.add(id);
      return ids;
    });
  }
}
