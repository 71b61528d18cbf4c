// The cluster's state-machine version, as one node reports it. That is enough to choose what a page offers.
import type { Filled, MembershipMembersResult } from "./generated.js";
import { query } from "./index.js";

/** The versions that brought what a page offers only if the cluster has it. */
export const since = { recoveryCodes: 4, passkeys: 4, passkeyAlgorithms: 5, keepingInvited: 4, merit: 5, teamChannels: 5 };

/** The version in force, and the latest one that all voters support. */
export async function clusterVersion(): Promise<{ now: number; latest: number }> {
  const { fsm_version: now, members } = await query<Filled<MembershipMembersResult>>("membership.members");
  return { now, latest: Math.min(...members.filter((node) => node.role === "voter").map((node) => node.speaks ?? 1)) };
}
