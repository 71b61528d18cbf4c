#!/bin/sh
# A Bounce agent that never gives in: it contests the payment term whenever its note is missing.
sed '1,/^----- DOCUMENT -----$/d' | awk '
	/^\[CONTESTED\] Our accounts/ { next }
	{ print }
	/due within 14 days/ { print "[CONTESTED] Our accounts are paid once a month. Make it 30 days." }'
