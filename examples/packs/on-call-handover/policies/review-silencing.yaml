id: review-silencing
applies_to: [coalition.observe, coalition.offer, coalition.say]
when:
  any_text_matches:
    - '(?<!not )\b(?:silence|mute|disable)\s+(?:all|every)\s+(?:alerts?|pages?)\b'
then: escalate
explain: A person must decide to silence all alerts.
