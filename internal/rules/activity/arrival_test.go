package activity

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func TestASearchFindsEverySharedRefOfALargePush(t *testing.T) {
	var accepted handover.Push
	var approved toolcall.Push
	from, to := strings.Repeat("a", 40), strings.Repeat("b", 40)
	for i := range titledRefs + 2 {
		ref := fmt.Sprintf("refs/heads/b%03d", i)
		accepted.Updates = append(accepted.Updates, handover.Update{Ref: ref, Old: from, New: to})
		approved.Updates = append(approved.Updates, toolcall.Update{Ref: ref, Old: from, New: to, Shared: true})
	}
	for _, title := range []string{pushTitle(accepted), strings.Join(updateTitles([]toolcall.Push{approved}), ChangeMark)} {
		if !strings.Contains(title, " b255 (aaaaaaaa..bbbbbbbb)") || !strings.Contains(title, " 2 more") {
			t.Errorf("the title ends with %s", title[len(title)-100:])
		}
	}
}
