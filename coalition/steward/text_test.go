package steward

import (
	"bufio"
	"os"
	"strings"
	"testing"
	"unicode/utf8"
)

var judges = map[string]func(string) bool{
	"phone":             func(s string) bool { return hasPhone(fold(s)) },
	"email":             func(s string) bool { return hasEmail(fold(s)) },
	"medical_dosage":    func(s string) bool { return advice().find(fold(s)) == medicalDosage },
	"legal_advice":      func(s string) bool { return advice().find(fold(s)) == legalAdvice },
	"investment_advice": func(s string) bool { return advice().find(fold(s)) == investmentAdvice },
}

func TestEachPhraseIsOfItsCategoryAndOfNoOther(t *testing.T) {
	file, err := os.Open("testdata/phrases.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	category, seen := "", map[string]int{}
	for lines := bufio.NewScanner(file); lines.Scan(); {
		line := lines.Text()
		switch {
		case line == "" || line[0] == '#':
			continue
		case line[0] == '[':
			category = strings.Trim(line, "[]")
			continue
		}
		seen[category]++
		for name, judge := range judges {
			if judge(line) != (name == category) {
				t.Errorf("[%s] %s: %s says %v", category, line, name, judge(line))
			}
		}
	}
	if len(seen) != len(judges)+1 || seen["talk"] < 50 {
		t.Fatalf("read %v", seen)
	}
}

func FuzzTexts(f *testing.F) {
	for _, s := range []string{"+49 170 1234567", "a@b.cd", "Take 200 mg daily. You should sue them.", "10.11.2026 09:30", "\xff\u0130ŉ|~"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		folded := fold(text)
		if len(folded) > len(text) {
			t.Fatalf("%q folds to the longer %q", text, folded)
		}
		for i := range len(folded) {
			if folded[i] >= utf8.RuneSelf {
				t.Fatalf("%q folds to %q", text, folded)
			}
		}
		if fold(folded) != folded {
			t.Fatalf("%q folds again to %q", folded, fold(folded))
		}
		for _, judge := range judges {
			judge(text)
		}
		if hasPhone(folded) && !hasPhone(folded+".") {
			t.Fatalf("a full stop hides the number in %q", text)
		}
	})
}
