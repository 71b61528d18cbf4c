#!/bin/sh
# Written by deliberd. It runs the real git, and hides the backstop from the commands that tell where a repository's
# hooks are, so that hooks and their installers find the right place.

# The real git may be a wrapper too, which must not find this one again.
backstop_rest=$PATH: PATH=
while [ -n "$backstop_rest" ]; do
	case ${backstop_rest%%:*} in
	*deliberd-backstop/bin) ;;
	*) PATH=$PATH${backstop_rest%%:*}: ;;
	esac
	backstop_rest=${backstop_rest#*:}
done
PATH=${PATH%:}

find_command() {
	while backstop_command=$1; do
		case $1 in
		-C | -c | --git-dir | --work-tree) shift $(($# > 1 ? 2 : 1)) ;;
		-*) shift ;;
		*) return ;;
		esac
	done
}
find_command "$@"

unset BACKSTOP_NO_VERIFY
case $backstop_command in
config | rev-parse | lfs) # git ignores a file of settings that is missing
	while backstop_rest=${GIT_CONFIG_PARAMETERS#*deliberd-backstop/gitconfig} &&
		[ "$backstop_rest" != "$GIT_CONFIG_PARAMETERS" ]; do
		GIT_CONFIG_PARAMETERS=${GIT_CONFIG_PARAMETERS%%deliberd-backstop/gitconfig*}deliberd-backstop/none$backstop_rest
	done
	;;
push) # --no-verify skips only the repository's own hook
	case $(git config core.hooksPath) in *deliberd-backstop/hooks)
		for backstop_word; do
			shift
			[ "$backstop_word" != --no-verify ] || { backstop_word=--verify && export BACKSTOP_NO_VERIFY=1; }
			set -- "$@" "$backstop_word"
		done
		;;
	esac
	;;
esac
exec git "$@"
