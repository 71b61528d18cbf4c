id: no-passwords
applies_to: [coalition.observe, coalition.offer, coalition.say]
when:
  any_text_matches:
    - '\bpassword\s*(?:is\b|[:=])'
then: block
explain: Do not share passwords here.
