#!/bin/sh
# Claude Code as an agent that others' text cannot point at your files: it has no tools, does
# not expand @FILE mentions, and starts in an empty directory.
#
#     deliberd agent run --key ada --exec "./claude.sh --role 'You guard the budget.'"
#     deliberd bounce run plan.md --agent ada=./claude.sh --agent ben=./claude.sh
here=$(cd "$(dirname "$0")" && pwd) || exit
empty=$(mktemp -d) || exit
trap 'rm -rf "$empty"' EXIT
cd "$empty" || exit
export CLAUDE_CODE_DISABLE_ATTACHMENTS=1

set -- "$@" claude --print --tools "" --strict-mcp-config
if [ -n "${BOUNCE_PASS:-}" ]; then
  "$@" # Bounce writes the prompt itself
else
  python3 "$here/llm.py" "$@"
fi
