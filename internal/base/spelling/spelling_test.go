package spelling

import "testing"

func TestAnswersShareAKeyOnlyWithinTheirGroup(t *testing.T) {
	t.Parallel()
	groups := [][]string{
		{"Valve B", "valve b.", " VALVE\u00a0 B\r\n", `"Valve B".`, "**Valve B.**", "“valve b”", "Ｖａｌｖｅ Ｂ", "Valve\u200b B"},
		{"B", "(b)", "B)", "`b`"}, {"Yes", "yes!", "YES."}, {"don't", "Don’t"}, {"Größe", "größe"},
		{"C"}, {"C++", "c++."}, {"C#"}, {".NET"}, {"net"},
		{"5", "5."}, {"-5", "−5"}, {"5!"}, {"(5)"}, {"5%", "5 %"}, {"$5"}, {".5"}, {"1.5"}, {"15"}, {"1,5"}, {"1 5"}, {"3.10"}, {"3.1"},
		{"0.3"}, {"0.3..."}, {"n"}, {"n!"}, {"x < 3"}, {"x > 3"}, {"5 kg", "5KG"},
		{"5 mW", "5mW"}, {"5 MW"}, {"8 Gb"}, {"8 GB", "8GB", "8 gB"},
		{"ls -r"}, {"ls -R"}, {"/etc/Hosts"}, {"/etc/hosts"}, {"cd ."}, {"cd"}, {"cd .."},
		{"__init__"}, {"init"}, {"*init*"}, {`"a" or "b"`}, {`a" or "b`}, {"resume"}, {"résumé"},
		{"if a:\n  b\nc", "if a:\r\n  b\r\nc\r\n"}, {"if a:\n  b\n  c"},
		{""}, {"."}, {`""`}, {"?"},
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

func FuzzKey(f *testing.F) {
	f.Add(`**"5 mW".**`)
	f.Add("-1,5GB (a)")
	digits := func(text string) (all []rune) {
		for _, r := range text {
			if r = plain(r); r >= '0' && r <= '9' {
				all = append(all, r)
			}
		}
		return all
	}
	f.Fuzz(func(t *testing.T, text string) {
		key := Key(text)
		if string(digits(key)) != string(digits(text)) {
			t.Errorf("the key %q has other digits than %q", key, text)
		}
		if padded := Key(" " + text + "\n"); padded != key {
			t.Errorf("%q has the key %q, and %q with white space around it", text, key, padded)
		}
	})
}
