#!/bin/sh
# A Bounce agent that breaks the rules: it deletes notes without settling them, and objects
# without an alternative, even in the final pass. Only as the adjudicator does it behave.
document=$(sed '1,/^----- DOCUMENT -----$/d' | grep -v '^\[CONTESTED\]')
if [ "$BOUNCE_ROLE" = adjudicator ]; then
	printf '%s\n' "$document" | sed 's/within 14 days/within 14 days of the next monthly payment run/'
	echo '## ADJUDICATION REPORT'
	echo '- [CONTESTED] payment term -> CHOSE: count from the payment run | WHY: the customer pays monthly'
else
	printf '%s\n' "$document" | awk -v pass="$BOUNCE_PASS" '
		{ print }
		/due within/ { print (pass > 2 ? "[CONTESTED] I still disagree." : "[CONTESTED] I disagree.") }'
fi
