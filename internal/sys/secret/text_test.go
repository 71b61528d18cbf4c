package secret

import (
	"regexp"
	"strings"
	"testing"
)

func TestATextLosesItsSecretsAndKeepsItsCommands(t *testing.T) {
	key, mark := NewKey(), regexp.MustCompile(`\[hidden:\w{16}\]`)
	hide := func(text string) string {
		return key.HideInText(Call{}, Names{"*password*", "*token", "*authorization"}, text)
	}
	for _, form := range []string{
		"export PGPASSWORD=…; psql", "-API_TOKEN = '…'\n+x", `{"token":"…","a":1}`, "password: …\n", "run --env=TOKEN=… x",
		`curl -H "Authorization: Bearer …"`, "URL=postgres://app:…@db/shop", `os.environ["GH_TOKEN"] = "…"`,
		`TOKEN="$(git push)"`, "TOKEN=$OTHER", "token = sha256(x)", "token: string", "if token==1", "http://db:5432/x",
	} {
		one, other := hide(strings.ReplaceAll(form, "…", "hunter2")), hide(strings.ReplaceAll(form, "…", "hunter3"))
		if mark.ReplaceAllString(one, "…") != form || (one != other) != strings.Contains(form, "…") {
			t.Errorf("%s becomes %s and %s", form, one, other)
		}
	}
}

func FuzzHidingInATextKeepsWhatSeparatesCommands(f *testing.F) {
	f.Add("a=b;c='d'|x://u:p@h\n")
	f.Fuzz(func(t *testing.T, text string) {
		hidden := NewKey().HideInText(Call{}, Names{"*"}, text)
		for mark := range strings.SplitSeq(" \n;|&`$(>", "") {
			if strings.Count(hidden, mark) != strings.Count(text, mark) {
				t.Errorf("%q becomes %q", text, hidden)
			}
		}
	})
}
