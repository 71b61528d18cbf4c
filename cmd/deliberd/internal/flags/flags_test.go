package flags

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

func TestFlagsKeepTheirTypesAndDefaultsAndFollowTheRules(t *testing.T) {
	t.Parallel()
	set := pflag.NewFlagSet("test", pflag.ContinueOnError)
	n, wait, on := set.Uint64("n", 0, ""), set.Duration("wait", 0, ""), set.Bool("on", false, "")
	who, sizes, level := set.StringSlice("who", []string{"default"}, ""), set.IntSlice("sizes", nil, ""), set.StringSlice("level", nil, "")
	var share float64
	var at time.Time
	Share(set, &share, "share", 0, "")
	Time(set, &at, "at", "")
	help := set.FlagUsages()
	Keywords(set, "level", "low", "high")
	Adopt(set)
	if set.FlagUsages() != help {
		t.Errorf("the help was\n%sand is\n%s", help, set.FlagUsages())
	}
	err := set.Parse([]string{"--n", "045", "--wait", "2d", "--on", "--who", "mia, tom", "--who", "zoe", "--sizes", "04, 7", "--level", "LOW,Other", "--share", "80%", "--at", "2026-01-15 08:00Z"})
	got := fmt.Sprintf("%d %s %t %q %d %s %g %d", *n, *wait, *on, *who, *sizes, *level, share, at.Unix())
	if want := `45 48h0m0s true ["mia" "tom" "zoe"] [4 7] [low Other] 0.8 1768464000`; err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
	if err := set.Parse([]string{"--share", "80"}); err == nil || !strings.Contains(err.Error(), "80%") {
		t.Errorf("a share of 80: %v", err)
	}
}

func TestARepeatedFlagKeepsAllValuesOrIsReported(t *testing.T) {
	set := pflag.NewFlagSet("test", pflag.ContinueOnError)
	files := set.String("files", "", "")
	set.String("as", "", "")
	set.String("same", "", "")
	set.IntP("count", "n", 0, "")
	set.StringSlice("who", nil, "")
	set.StringArray("note", nil, "")
	PathList(set, "files")
	Adopt(set)
	args := strings.Fields("run --files a --files b --as a --as=b --same a --same a -n 1 --count 2 " +
		"--who a --who b --note a --note b -- --same b")
	if err := set.Parse(args); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(Overridden(set, args), filepath.SplitList(*files)), "[as count] [a b]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
