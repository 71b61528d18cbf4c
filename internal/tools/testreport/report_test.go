package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const quickTier = `
{"Action":"output","Package":"a","Test":"TestSlow","Output":"    a_test.go:5: starts processes\n"}
{"Action":"skip","Package":"a","Test":"TestSlow"}
{"Action":"output","Package":"a","Test":"TestDisk/full","Output":"    a_test.go:8: an earlier message\n"}
{"Action":"output","Package":"a","Test":"TestDisk/full","Output":"    a_test.go:9: needs root:\n        no loop device\n"}
{"Action":"output","Package":"a","Test":"TestDisk/full","Output":"--- SKIP: TestDisk/full (0.00s)\n"}
{"Action":"skip","Package":"a","Test":"TestDisk/full"}
{"Action":"pass","Package":"a","Test":"TestDisk"}
{"Action":"output","Package":"a","Output":"PASS\n"}
{"Action":"output","Package":"a","Output":"ok  a 1s\n"}
{"Action":"pass","Package":"a"}
{"Action":"output","Package":"b","Test":"TestSlow","Output":"--- SKIP: TestSlow (0.00s)\n"}
{"Action":"skip","Package":"b","Test":"TestSlow"}
{"Action":"skip","Package":"empty"}
`

const failures = `
{"Action":"build-output","ImportPath":"c","Output":"c.go:1: undefined: x\n"}
{"Action":"output","Package":"other","Test":"TestGoesOn","Output":"quiet\n"}
{"Action":"output","Package":"a","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"output","Package":"a","Test":"TestSlow","Output":"got 1, want 2\n"}
{"Action":"fail","Package":"a","Test":"TestSlow"}
{"Action":"output","Package":"a","Output":"FAIL a\n"}
{"Action":"fail","Package":"a"}
{"Action":"pass","Package":"other","Test":"TestGoesOn"}
`

const junit = `<testsuites>
<testcase classname="node" name="passes"/>
<testsuite>
<testcase classname="pytest" name="adapter"><skipped message="no framework">where</skipped></testcase>
<testcase classname="playwright" name="push">
<properties><property name="skip" value="no service"/></properties><skipped/>
</testcase>
</testsuite></testsuites>`

func TestFollowPrintsResultsAndOnlyTheOutputOfFailures(t *testing.T) {
	var got strings.Builder
	if err := follow(&got, strings.NewReader(quickTier+failures)); err != nil {
		t.Fatal(err)
	}
	if want := "ok  a 1s\nc.go:1: undefined: x\ngot 1, want 2\npanic: test timed out\nFAIL a\n"; got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestATimeoutsStacksArePrintedAlthoughTheyFollowATestThatPassed(t *testing.T) {
	const report = `
{"Action":"output","Package":"a","Test":"TestHangs","Output":"=== CONT  TestHangs\n"}
{"Action":"output","Package":"a","Test":"TestEnds","Output":"--- PASS: TestEnds (0.00s)\n"}
{"Action":"output","Package":"a","Test":"TestEnds","Output":"panic: test timed out after 1s\n"}
{"Action":"output","Package":"a","Test":"TestEnds","Output":"goroutine 7 [sleep]:\n"}
{"Action":"pass","Package":"a","Test":"TestEnds"}
{"Action":"output","Package":"a","Output":"FAIL a\n"}
{"Action":"fail","Package":"a"}
`
	var got strings.Builder
	if err := follow(&got, strings.NewReader(report)); err != nil {
		t.Fatal(err)
	}
	if want := "=== CONT  TestHangs\npanic: test timed out after 1s\ngoroutine 7 [sleep]:\nFAIL a\n"; got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestASkipIsListedWithItsReasonUnlessAnotherReportRanTheTest(t *testing.T) {
	var got strings.Builder
	reports := []string{write(t, "quick.json", quickTier), write(t, "rest.json", failures), write(t, "sdk.xml", junit)}
	if err := listSkips(&got, reports); err != nil {
		t.Fatal(err)
	}
	want := "a\tTestDisk/full\tneeds root: no loop device\n" +
		"b\tTestSlow\tno reason is given\n" +
		"playwright\tpush\tno service\n" +
		"pytest\tadapter\tno framework\n"
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestAReportThatIsCutOffIsAnError(t *testing.T) {
	for name, text := range map[string]string{"cut.json": quickTier[:40], "cut.xml": junit[:60]} {
		err := listSkips(&strings.Builder{}, []string{write(t, name, text)})
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
