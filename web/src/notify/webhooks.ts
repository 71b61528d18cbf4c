// The webhooks that send to a person's browsers. The page and the service worker both keep them up.
import { codeOf } from "../api/errors.js";
import { home } from "../api/nodes.js";
import { subscribe } from "./subscribe.js";

export interface Webhook {
  webhook: string;
  owner: string;
  url: string;
  form: string;
  /** What the messages name, if it is a team's chat channel. */
  team?: "changes" | "commands";
  kid?: string;
  /** The last event that the push service has accepted. */
  last: number;
  problem?: string;
  paused?: boolean;
}

/** A signed-in browser, and how it reaches the cluster. */
export interface Device {
  id: string;
  kid: string;
  query<T>(method: string, params: object): Promise<T>;
  act(kind: string, body: object): Promise<unknown>;
}

/** The person's webhooks. An operator's list also has those of others. */
export async function allWebhooks(device: Pick<Device, "query">): Promise<Webhook[]> {
  const all: Webhook[] = [];
  let after: string | undefined;
  do {
    const page = await device.query<{ webhooks: Webhook[]; next?: string }>("webhook.list", { after, limit: 256 });
    all.push(...page.webhooks);
    after = page.next;
  } while (after);
  return all;
}

const pushWebhooks = async (device: Device) => (await allWebhooks(device)).filter((w) => w.form === "push" && w.owner === device.id);

/** Its device is signed out, or its subscription has ended. */
const isDead = (w: Webhook) => w.paused === true && (w.problem === "key_ended" || w.problem === "gone");

/** The device's webhook. Its problem is "gone" also if the browser has dropped or replaced the subscription. */
export async function webhookOf(device: Device, registration?: ServiceWorkerRegistration): Promise<Webhook | undefined> {
  const own = (await pushWebhooks(device)).findLast((w) => w.kid === device.kid);
  const subscription = await registration?.pushManager?.getSubscription();
  return own && subscription?.endpoint !== own.url ? { ...own, problem: "gone" } : own;
}

/** A person may have only 16 webhooks, so this removes those that can never deliver again, and with `own` the device's. */
export async function prune(device: Device, own: boolean) {
  for (const { webhook } of (await pushWebhooks(device)).filter((w) => isDead(w) || (own && w.kid === device.kid))) {
    await device.act("webhook.remove", { webhook }).catch((error: unknown) => {
      if (codeOf(error) !== "not_found") throw error;
    });
  }
}

/** Tabs and the service worker take turns, so that none ends a subscription that another has just made. */
export const inTurn = <T>(task: () => Promise<T>) => navigator.locks.request(`deliberd-push ${home}`, task);

/** Gives the device a new subscription and webhook, unless its present ones work. Call it in turn. */
export async function ensurePush(device: Device, registration: ServiceWorkerRegistration) {
  const own = await webhookOf(device, registration);
  if (own && own.problem !== "gone") return;
  await prune(device, true);
  await (await registration.pushManager.getSubscription())?.unsubscribe(); // a subscription cannot change its key
  await subscribe(registration, (made) => device.act("webhook.add_push", made), "You are still notified while the console is open");
}
