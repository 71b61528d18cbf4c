// Web Push for the signed-in person in this browser.
import { query } from "../api/index.js";
import { act, current, whySignedOut } from "../identity/index.js";
import { choices, choose, installFirst, permitted, register, registered } from "./browser.js";
import { failure } from "./subscribe.js";
import { ensurePush, inTurn, prune, webhookOf, type Device } from "./webhooks.js";

function device(): Device {
  const me = current();
  if (!me) throw whySignedOut();
  return { id: me.id, kid: me.jwk.kid, query, act };
}

export const ownWebhook = async () => webhookOf(device(), await registered());

/** Removes the webhooks of ended devices and subscriptions. */
export const removeWebhooks = () => prune(device(), false);

export const disablePush = () => inTurn(async () => {
  await prune(device(), true);
  choose({ push: false });
  await (await (await registered())?.pushManager?.getSubscription())?.unsubscribe();
});

export async function enablePush() {
  if (!("PushManager" in window)) {
    throw failure("this browser has no Web Push here", `${installFirst}. You are still notified while the console is open`);
  }
  await inTurn(async () => {
    await ensurePush(device(), await register());
    choose({ push: true });
  });
}

/**
 * Subscribes again if push is on, and the browser or a new sign-in has ended its webhook. If that fails, the Devices page
 * shows push as off or failing, and the next visit tries again.
 */
export function renewPush() {
  const wanted = () => choices().push === true && permitted();
  const renew = async () => {
    if (!wanted()) return; // another tab has just switched it off
    await ensurePush(device(), await register());
    // This migrates stored browser data: an earlier release has stored the choices with only the key, and not the person.
    choose({});
  };
  if (wanted()) inTurn(renew).catch(() => undefined);
}
