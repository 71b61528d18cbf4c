#!/bin/sh
# Written by deliberd. In an agent's shell, git runs this file for each of its hooks. It checks a push, and then runs
# the hook that git would have run. Its variables have a prefix, so that none replaces one of the user's.
PATH=@DIR@/bin:$PATH
backstop_name=${0##*/}
backstop_hook=$(git rev-parse --git-path "hooks/$backstop_name" 2>/dev/null) ||
	backstop_hook=${GIT_DIR:-.git}/hooks/$backstop_name # the repository is still being created
case $backstop_hook in
*deliberd-backstop/hooks/*) backstop_hook= ;; # it would run itself for ever
/*) ;;
*) backstop_hook=./$backstop_hook ;;
esac

if [ "$backstop_name" = pre-push ]; then
	backstop_input=$(cat)
	updates() { [ -z "$backstop_input" ] || printf '%s\n' "$backstop_input"; }
	updates | @PROGRAM@ hook pre-push -- @DIR@ "$2" || exit
	if [ -n "$BACKSTOP_NO_VERIFY" ]; then
		exit 0
	elif [ -x "$backstop_hook" ]; then
		updates | "$backstop_hook" "$@"
	elif [ -d "$(git rev-parse --git-common-dir)/lfs/objects" ] && command -v git-lfs >/dev/null; then
		updates | git lfs pre-push "$@" # Git LFS could not add its hook to a clone that was made in this shell
	fi
elif [ -x "$backstop_hook" ]; then
	exec "$backstop_hook" "$@"
elif [ "$backstop_name" = push-to-checkout ]; then # git leaves its own work to this hook, because it exists
	cd "$GIT_WORK_TREE" && git update-index -q --refresh && git diff-files --quiet && git diff --cached --quiet &&
		git read-tree -u -m "$1"
fi
