// Verifies one delivery with npm's standardwebhooks, and prints its event's type.
// Standard input: {webhook, key, headers, body}.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import assert from "node:assert/strict";

const { WebhookAsymmetric } = createRequire(`${process.env.NPM_PREFIX}/`)("standardwebhooks");
const { webhook, key, headers, body } = JSON.parse(readFileSync(0, "utf8"));

assert.throws(() => new WebhookAsymmetric(webhook, [key]).verify(`${body} `, headers), /No matching signature/);
assert.throws(() => new WebhookAsymmetric("another", [key]).verify(body, headers), /No matching signature/);
console.log(new WebhookAsymmetric(webhook, [key]).verify(body, headers).type);
