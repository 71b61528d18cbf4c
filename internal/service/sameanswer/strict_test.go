package sameanswer

import (
	"strings"
	"testing"
)

func TestStrictIgnoresCaseOnlyInPlainWords(t *testing.T) {
	t.Parallel()
	groups := [][]string{
		{"New York", "new york.", " NEW\u00a0 YORK\r\n", "**New York.**", "“new york”"},
		{"Yes", "yes!", "YES.", "`yes`"}, {"don't", "Don’t"}, {"Größe", "größe"}, {"the Nile", "The Nile."},
		{"Stay on PostgreSQL.", "stay on PostgreSQL"}, {"9.9", "9.9."}, {"-5", "−5"}, {"5%", "5 %"}, {"東京", "東京。"},
		{"os.environ['HOME']", "`os.environ['HOME']`"}, {"os.environ['home']"}, {`os.environ["HOME"]`},
		{"vec!", "**vec!**", "`vec!`", "vec!."}, {"vec"}, {"Well done!", "well done!"}, {"well done"}, {"5"}, {"'5'"}, {`"5"`},
		{"null"}, {`"null"`, "`\"null\"`"}, {"'null'"}, {`"Null"`}, {`**"null"**`}, {`"New York"`}, {`"yes"`},
		{"HOME"}, {"home", "Home"}, {"userId"}, {"userid"}, {"UserID"}, {"MAX_SIZE"}, {"max_size"}, {"CO"}, {"Co"},
		{`\d+`}, {`\D+`}, {"[a-z]"}, {"[A-Z]"}, {"^a."}, {"^a"}, {"%Y-%m"}, {"%y-%M"}, {"G"}, {"g"},
		{"README.md"}, {"readme.md"}, {"cd Documents"}, {"cd documents"}, {"ls -r"}, {"ls -R"}, {"aGk9"}, {"agk9"},
		{`print "Hi"`}, {`print "hi"`}, {`split("  ")`}, {`split(" ")`}, {`x = “a”`}, {`x = "a"`},
		{"SELECT * FROM Users"}, {"SELECT * FROM users"}, {"`String`", "**`String`**"}, {"`string`"},
		{"5 mg", "5mg"}, {"5 Mg"}, {"8 Gb"}, {"8 GB", "8GB"},
		{"if a:\n  b", "if a:\r\n  b\r\n"}, {"If a:\n  b"}, {""}, {"."},
	}
	owner := map[string]string{}
	for _, group := range groups {
		key := Key(group[0])
		if other, taken := owner[key]; taken {
			t.Errorf("%q and %q share the key %q", other, group[0], key)
		}
		owner[key] = group[0]
		for _, text := range group[1:] {
			if got := Key(text); got != key {
				t.Errorf("%q has the key %q, but %q has %q", text, got, group[0], key)
			}
		}
	}
}

func TestCodeResemblesOnlyCodeInTheSameCase(t *testing.T) {
	t.Parallel()
	for pair, want := range map[[2]string]bool{
		{"SAFE", "safe"}: true, {"(b)", "B"}: true, {"`C++`", "C++"}: true,
		{"vec", "vec!"}: false, {"5", "'5'"}: false, {`"null"`, "null"}: false,
		{"env['HOME']", "env['home']"}: false, {"safe", "unsafe"}: false,
	} {
		if Resembles(pair[0], pair[1]) != want {
			t.Errorf("%q: want %v", pair, want)
		}
	}
}

func FuzzStrict(f *testing.F) {
	f.Add(`**"5 mW".**`)
	f.Add("`cd Documents`.")
	f.Fuzz(func(t *testing.T, text string) {
		if key := Key(text); key != Key(" "+text+"\n") {
			t.Errorf("white space around %q changes its key %q", text, key)
		}
		if code := "f(" + strings.ReplaceAll(text, "\r", "") + ")"; Key(code) != code {
			t.Errorf("the code %q has the key %q", code, Key(code))
		}
	})
}
