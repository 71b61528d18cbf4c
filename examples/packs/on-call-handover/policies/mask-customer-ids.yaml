id: mask-customer-ids
applies_to: [coalition.observe, coalition.offer]
when:
  any_text_matches:
    - '\bcust-\d{4,}\b'
then: redact
explain: Customer ids stay in the ticket.
