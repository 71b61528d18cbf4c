// Web Push: a subscription of this browser, and the webhook that sends to it.
import { codeOf, query } from "../api/index.js";
import { act, current } from "../identity/index.js";
import { choose, failure, installFirst, register, registered } from "./browser.js";
import { subscribe } from "./subscribe.js";

export interface Webhook {
  webhook: string;
  owner: string;
  url: string;
  form: string;
  kid?: string;
  /** The last event that the push service has accepted. */
  last: number;
  problem?: string;
  paused?: boolean;
}

/** The person's push webhooks. An operator's list also has those of others. */
async function pushWebhooks(): Promise<Webhook[]> {
  const all: Webhook[] = [];
  let after: string | undefined;
  do {
    const page = await query<{ webhooks: Webhook[]; next?: string }>("webhook.list", { after, limit: 256 });
    all.push(...page.webhooks);
    after = page.next;
  } while (after);
  return all.filter((w) => w.form === "push" && w.owner === current()?.id);
}

const isThisDevice = (w: Webhook) => w.kid === current()?.jwk.kid;

/** Its device is signed out, or its subscription has ended. */
const isDead = (w: Webhook) => w.paused === true && (w.problem === "key_ended" || w.problem === "gone");

const subscription = async () => (await registered())?.pushManager?.getSubscription();

/** This device's webhook. Its problem is "gone" also if the browser has dropped the subscription. */
export async function ownWebhook(): Promise<Webhook | undefined> {
  const own = (await pushWebhooks()).findLast(isThisDevice);
  return own && (await subscription())?.endpoint !== own.url ? { ...own, problem: "gone" } : own;
}

/** A person may have only 16 webhooks, so those that can never deliver again are removed too. */
export async function removeWebhooks(also: (w: Webhook) => boolean = () => false) {
  for (const { webhook } of (await pushWebhooks()).filter((w) => isDead(w) || also(w))) {
    await act("webhook.remove", { webhook }).catch((error: unknown) => {
      if (codeOf(error) !== "not_found") throw error;
    });
  }
}

export async function disablePush() {
  await removeWebhooks(isThisDevice);
  choose({ push: false });
  await (await subscription())?.unsubscribe();
}

export async function enablePush() {
  if (!("PushManager" in window)) throw failure("this browser has no Web Push here", `${installFirst}. You are still notified while the console is open`);
  await disablePush(); // a subscription cannot change its key
  await subscribe(await register(), (made) => act("webhook.add_push", made), "You are still notified while the console is open");
  choose({ push: true });
}
