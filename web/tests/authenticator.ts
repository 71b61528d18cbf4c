import type { Page } from "@playwright/test";
import { button, expect } from "./fixtures.js";

export interface Authenticator {
  /** How many assertions it has signed. */
  touches(): number;
  /** Whether the person's fingerprint or PIN is accepted. If not, the page sees what it sees of a cancellation. */
  verifies(isUserVerified: boolean): Promise<unknown>;
  /** Whether the person touches this device when the browser asks. */
  responds(enabled: boolean): Promise<unknown>;
}

/** Gives a page one of Chromium's virtual authenticators. A page has at most one that is internal. */
export async function authenticator(page: Page, transport: "internal" | "usb" = "internal"): Promise<Authenticator> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  const { authenticatorId } = await devtools.send("WebAuthn.addVirtualAuthenticator", {
    options: { protocol: "ctap2", transport, hasResidentKey: true, hasUserVerification: true, isUserVerified: true },
  });
  let touches = 0;
  devtools.on("WebAuthn.credentialAsserted", (event) => (touches += Number(event.authenticatorId === authenticatorId)));
  return {
    touches: () => touches,
    verifies: (isUserVerified) => devtools.send("WebAuthn.setUserVerified", { authenticatorId, isUserVerified }),
    responds: (enabled) => devtools.send("WebAuthn.setAutomaticPresenceSimulation", { authenticatorId, enabled }),
  };
}

/** Adds a passkey on the Devices page of a signed-in browser that has an authenticator, and returns its kid. */
export async function addPasskey(page: Page, name = "Laptop"): Promise<string> {
  await page.goto(new URL("#/devices", page.url()).href);
  await page.getByLabel("Name of a new passkey").fill(name);
  await button(page, "Add a passkey").click();
  const kid = page.getByRole("listitem").filter({ has: button(page, `Remove: ${name}`) }).locator("code");
  await expect(kid).toBeVisible();
  return kid.innerText();
}

/** Makes the page's device one that has a single algorithm, behind a client whose getPublicKey() gives nothing. */
export const limitTo = (page: Page, algorithm: number) => page.evaluate((only) => {
  const create = navigator.credentials.create.bind(navigator.credentials);
  AuthenticatorAttestationResponse.prototype.getPublicKey = () => null;
  navigator.credentials.create = ({ publicKey } = {}) => {
    const pubKeyCredParams = publicKey?.pubKeyCredParams.filter(({ alg }) => alg === only) ?? [];
    if (!publicKey || pubKeyCredParams.length === 0) return Promise.reject(new DOMException("", "NotAllowedError"));
    return create({ publicKey: { ...publicKey, pubKeyCredParams } });
  };
}, algorithm);

/** Lets the person turn to another device between two of the browser's dialogs. */
export async function afterNextAssertion(page: Page, turn: () => Promise<unknown>) {
  await page.exposeFunction("turn", turn);
  await page.evaluate(() => {
    navigator.credentials.get = async (options) => {
      Reflect.deleteProperty(navigator.credentials, "get");
      const assertion = await navigator.credentials.get(options);
      await (Reflect.get(window, "turn") as () => Promise<unknown>)();
      return assertion;
    };
  });
}
