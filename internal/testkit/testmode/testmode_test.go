package testmode

import (
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestOneVariableSelectsTheFullForm(t *testing.T) {
	for value, want := range map[string]string{"": "short", "0": "short", "1": "full", "3": "full"} {
		t.Setenv("DELIBERD_LONG", value)
		if got := Size[string]("short", "full"); got != want {
			t.Errorf("DELIBERD_LONG=%q: got the %s form, want the %s form", value, got, want)
		}
	}
}

func TestALargerValueMultipliesAScaledCampaign(t *testing.T) {
	for value, want := range map[string]int{"": 2, "1": 100, "3": 300} {
		t.Setenv("DELIBERD_LONG", value)
		if got := Scaled(2, 100); got != want {
			t.Errorf("DELIBERD_LONG=%q: got the size %d, want %d", value, got, want)
		}
	}
}

func TestAValueThatIsNoNumberIsRefused(t *testing.T) {
	t.Setenv("DELIBERD_LONG", "yes")
	defer func() {
		if recover() == nil {
			t.Error("DELIBERD_LONG=yes is accepted")
		}
	}()
	Long()
}

func TestOnlyTheBuildTagLetsASlowTestRun(t *testing.T) {
	ran := false
	t.Run("slow", func(t *testing.T) {
		E2E(t)
		ran = true
	})
	if ran != hasE2ETag {
		t.Errorf("the test has run: %t; the tag is set: %t", ran, hasE2ETag)
	}
}

func TestCasesAreLoweredForOneTestOnly(t *testing.T) {
	t.Setenv("DELIBERD_LONG", "")
	t.Setenv("RAPID_CHECKS", "")
	checks := flag.Lookup("rapid.checks")
	if checks.Value.String() != checks.DefValue {
		t.Skip("the command line sets the number of cases")
	}
	t.Run("lowered", func(t *testing.T) {
		Cases(t, 7)
		if drawn := drawnCases(t); drawn != 7 {
			t.Errorf("rapid draws %d cases, want 7", drawn)
		}
	})
	if checks.Value.String() != checks.DefValue {
		t.Errorf("afterwards rapid draws %s cases, want %s", checks.Value, checks.DefValue)
	}
}

func drawnCases(t *testing.T) (drawn int) {
	rapid.Check(t, func(t *rapid.T) {
		rapid.Int().Draw(t, "any")
		drawn++
	})
	return drawn
}

func TestRapidUsesTheSeed(t *testing.T) {
	if os.Getenv("RAPID_SEED") != "" {
		t.Skip("RAPID_SEED overrides the seed")
	}
	if got, want := flag.Lookup("rapid.seed").Value.String(), strconv.FormatInt(Seed(t), 10); got != want {
		t.Errorf("rapid's seed is %s, want %s", got, want)
	}
}

func TestAFailingTestPrintsItsSeed(t *testing.T) {
	E2E(t)
	if failure := os.Getenv("TESTMODE_FAILURE"); failure != "" {
		Seed(t)
		if failure == "panic" {
			panic("on purpose")
		}
		t.Fatal("on purpose")
	}
	for _, failure := range []string{"fatal", "panic"} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "TESTMODE_FAILURE="+failure, "DELIBERD_SEED=4711")
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "DELIBERD_SEED=4711") {
			t.Errorf("after a %s the output lacks the seed (%v):\n%s", failure, err, out)
		}
	}
}

func TestEveryPackageWithPropertyTestsIsSeeded(t *testing.T) {
	usesRapid, seeded := map[string]bool{}, map[string]bool{}
	err := filepath.WalkDir("../../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		if strings.Contains(string(text), "\t\"pgregory.net/rapid\"\n") {
			usesRapid[filepath.Dir(path)] = true
		}
		if strings.Contains(string(text), `"github.com/deliberd/deliberd/internal/testkit/testmode"`) {
			seeded[filepath.Dir(path)] = true
		}
		return err
	})
	if err != nil || len(usesRapid) == 0 {
		t.Fatalf("found %d packages with property tests: %v", len(usesRapid), err)
	}
	delete(usesRapid, filepath.FromSlash("../../../internal/testkit/testmode")) // this package
	for dir := range usesRapid {
		if !seeded[dir] {
			t.Errorf("the tests in %s use rapid with a random seed; import internal/testkit/testmode in one of them", dir)
		}
	}
}
