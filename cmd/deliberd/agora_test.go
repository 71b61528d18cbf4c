//go:build e2e

package main

import (
	"strings"
	"testing"
)

func TestTheCommandsOfTheAgoraGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/agora.md")
	for _, want := range []string{"they may delegate", "delegated to ada; a vote of your own", "delegation revoked",
		"2 yes, 1 no", "1 yes, 2 no", "no, cast by ben  delegated to ben", "no, cast by ben  rejected  not on a Friday",
		"the members of the rule release@1", "2 of ben, cyd; yes from cyd", "1 yes: 1 of ben", "cyd may end it alone",
		"cyd: the site is down", "Emergency: cyd has ended round ada/hotfix", "declared by cyd", "by ben"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}
