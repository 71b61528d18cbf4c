#!/bin/sh
# Codex as an agent that others' text cannot point at your files: it has no shell, file access,
# MCP servers or web search, and starts in an empty directory. The model and the sign-in are
# those of your Codex configuration. It needs python3.
#
#     deliberd agent run --key ada --exec "./codex.sh --role 'You guard the budget.'"
#     deliberd bounce run plan.md --agent ada=./claude.sh --agent ben=./codex.sh
here=$(cd "$(dirname "$0")" && pwd) || exit
empty=$(mktemp -d) || exit
trap 'rm -rf "$empty"' EXIT
cd "$empty" || exit
export CODEX_EXEC_SERVER_URL=none # no machine to work on; a read-only sandbox would still read every file

# Codex has no switch for all MCP servers, so each is disabled by name.
servers=$(codex mcp list --json -c features.plugins=false < /dev/null) || exit
disabled=$(printf '%s' "$servers" | python3 -c '
import json, sys
print(",".join(json.dumps(server["name"]) + "={enabled=false}" for server in json.load(sys.stdin)))
') || exit

set -- "$@" codex exec --skip-git-repo-check --ephemeral --sandbox read-only \
  -c approval_policy=never -c web_search=disabled -c agents.enabled=false -c "mcp_servers={$disabled}"
for feature in shell_tool view_image apps plugins browser_use computer_use image_generation multi_agent goals memories; do
  set -- "$@" -c "features.$feature=false"
done
if [ -n "${BOUNCE_PASS:-}" ]; then
  "$@" # Bounce writes the prompt itself
else
  python3 "$here/llm.py" "$@"
fi
