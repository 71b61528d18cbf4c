package shortid

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestAShortIDIsCompletedOnlyIfOneIDMatches(t *testing.T) {
	t.Parallel()
	ids := []string{"01JDAAAA1111", "01JDAAAA2222", "01JDBBBB3333", "01JDBBBB3333", "ada/01KE7777", "keyAbcd", "keyaBCD", "long", "longer"}
	for short, want := range map[string]string{
		"01JDB": "01JDBBBB3333", "1111": "01JDAAAA1111", "01jdb…": "01JDBBBB3333", "01KE": "ada/01KE7777", "Abcd": "keyAbcd", "long": "long",
		"111": "111", "AAAA": "AAAA", "": "",
	} {
		if got, err := Complete(short, ids); got != want || err != nil {
			t.Errorf("%q gives %q, %v; want %q", short, got, err, want)
		}
	}
	for short, listed := range map[string]string{"01JDA": "01JDAAAA1111, 01JDAAAA2222", "abcd": "keyAbcd, keyaBCD"} {
		_, err := Complete(short, ids)
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeAmbiguous || !strings.HasSuffix(r.Message, listed) {
			t.Errorf("%q: %v", short, err)
		}
	}
}
