id: no-credentials
applies_to: [coalition.observe, coalition.offer, coalition.say, coalition.ripple]
when:
  any_text_matches:
    - '\b(?:password|passphrase|token|secret)\s*[:=]\s*\S{6,}'
    - '-----BEGIN [A-Z ]*PRIVATE KEY-----'
then: block
explain: Name the entry in the secret store instead of pasting its value.
