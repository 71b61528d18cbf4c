package ucd

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

func TestTheTablesNeverChange(t *testing.T) {
	t.Parallel()
	const want = "987cd48c504955cc5e67249cdf2a575e78290a417abbd01d244e40d448e830fa"
	got := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, letters, digits, marks, spaces, printable, lower, upper)))
	if got != want {
		t.Fatalf("the tables hash to %s, want %s; other tables need a new state-machine version, with these kept for the old ones", got, want)
	}
}

func needPinnedStandardLibrary(t testing.TB) {
	if unicode.Version != Version {
		t.Skipf("the standard library has Unicode %s, not %s", unicode.Version, Version)
	}
}

func TestEveryCodePointIsAsInTheStandardLibraryOfTheSameVersion(t *testing.T) {
	t.Parallel()
	needPinnedStandardLibrary(t)
	type properties struct {
		letter, digit, mark, space, print bool
		lower, upper                      rune
	}
	for r := rune(-1); r <= unicode.MaxRune+1; r++ {
		got := properties{IsLetter(r), IsDigit(r), IsMark(r), IsSpace(r), IsPrint(r), r + lower.at(r), r + upper.at(r)}
		want := properties{unicode.IsLetter(r), unicode.IsDigit(r), unicode.IsMark(r), unicode.IsSpace(r), strconv.IsPrint(r), unicode.ToLower(r), unicode.ToUpper(r)}
		if got != want {
			t.Fatalf("%U: got %+v, want %+v", r, got, want)
		}
	}
}

func TestCharactersOfLaterVersionsAreUnknown(t *testing.T) {
	t.Parallel()
	// Unicode 16 added the emoji U+1FAE9, and U+A7CB as the capital of U+0264.
	if got, want := Sprintf("%q %q", "\U0001FAE9", "\U0001FAE8"), `"\U0001fae9" "`+"\U0001FAE8"+`"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if IsLetter(0xA7CB) || ToLower("\uA7CB") != "\uA7CB" || ToUpper("\u0264") != "\u0264" {
		t.Error("U+A7CB is a letter or has a case, want it unassigned")
	}
}

func TestErrorfStillWraps(t *testing.T) {
	t.Parallel()
	if err := Errorf("%q: %w", "é", io.EOF); !errors.Is(err, io.EOF) || err.Error() != `"é": EOF` {
		t.Fatalf(`got %v, want "é": EOF around io.EOF`, err)
	}
}

func TestOnlyTheArgumentsOfQAreWrapped(t *testing.T) {
	t.Parallel()
	for format, want := range map[string]string{"%s %q %d": "-q-", "100%% %.64q": "q--", "%*q %s": "-q-", "%[3]q %[1]s %q": "-qq", "%q%q%q%q": "qqq", "%%q": "---"} {
		got := ""
		for _, arg := range pinQuoted(format, []any{1, 2, 3}) {
			_, wrapped := arg.(quoted)
			got += map[bool]string{true: "q", false: "-"}[wrapped]
		}
		if got != want {
			t.Errorf("%s wraps %s, want %s", format, got, want)
		}
	}
}

func FuzzTextFunctionsAgreeWithTheStandardLibraryOfTheSameVersion(f *testing.F) {
	needPinnedStandardLibrary(f)
	for _, seed := range []string{"", " Größe\u00a0İß\u2028", `\u00e9 \\u00e9 "é"`, "\xff\ufffd\U0001FAE9\U0001F600\x7f\u00ad", "\u0085a\tb\n"} {
		f.Add(seed, 'é')
	}
	f.Fuzz(func(t *testing.T, s string, r rune) {
		const format = "%q %.3q %9q %-9q %q %q %q %T %[1]s %+[1]q"
		args := []any{s, s, []byte(s), s, r, []string{s, s}, errors.New(s), s}
		got := slices.Concat([]string{ToLower(s), ToUpper(s), TrimSpace(s), Quote(s), Sprintf(format, args...)}, Fields(s), slices.Collect(FieldsSeq(s)))
		want := slices.Concat([]string{strings.ToLower(s), strings.ToUpper(s), strings.TrimSpace(s), strconv.Quote(s), fmt.Sprintf(format, args...)}, strings.Fields(s), strings.Fields(s))
		if !slices.Equal(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	})
}
