#!/bin/sh
# Claude Code as an agent, without tools: what others write cannot make it read or run anything.
#
#     deliberd agent run --key ada --exec "./claude.sh --role 'You guard the budget.'"
exec python3 "$(dirname "$0")/llm.py" "$@" claude --print --tools "" --strict-mcp-config
