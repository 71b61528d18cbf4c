package mintconfig

import (
	"slices"
	"strings"
	"testing"
)

const (
	rig    = `{"template":"resource","name":"Test rig","windows":[{"start":600,"end":700},{"start":0,"end":45}],"duration":45.0,"limit":1,"prerequisites":[]}`
	sensor = `{"template":"device","name":"Rack","fields":[{"id":"temp","unit":"°C","threshold":30.5}],"interval_seconds":5}`
)

func paths(problems []Problem) string {
	var all []string
	for _, p := range problems {
		all = append(all, "/"+strings.Join(p.Path, "/"))
	}
	return strings.Join(all, " ")
}

func TestAConfigurationReportsEachMistakeAtItsKey(t *testing.T) {
	t.Parallel()
	for _, c := range [][4]string{
		{rig, "", "", ""},
		{sensor, "", "", ""},
		{rig, `"resource"`, `"Resource"`, ""},
		{rig, `"resource"`, `"robot"`, "/template"},
		{rig, `"limit":1`, `"limit":0,"interval_seconds":1`, "/template /limit"},
		{rig, `"limit"`, `"Limit"`, "/"},
		{rig, `45.0`, `46`, "/windows/1"},
		{rig, `45.0`, `0`, "/duration"},
		{rig, `"end":45`, `"end":601`, "/windows/1"},
		{rig, `"end":700`, `"end":1441`, "/windows/0"},
		{rig, `[]`, `["a","a"]`, "/prerequisites/1"},
		{rig, `Test rig`, `👩\u200d🔧\u00a0rig`, ""},
		{rig, `Test rig`, `a\nb`, "/name"},
		{rig, `600`, `"10:60"`, "/windows/0/start"},
		{rig, `700`, `"24:01"`, "/windows/0/end"},
		{rig, `700`, `"02:00"`, "/windows/0"},
		{rig, `700`, `"00:00"`, ""},
		{sensor, `30.5`, `-15,"lower_threshold":-25.5`, ""},
		{sensor, `30.5`, `-25,"lower_threshold":-15`, "/fields/0/lower_threshold"},
		{sensor, `"temp"`, `"a b"`, "/fields/0/id"},
		{sensor, `30.5}`, `1},{"id":"temp"}`, "/fields/1/id"},
		{sensor, `:5}`, `:0,"limit":1}`, "/template /interval_seconds"},
	} {
		if _, got := Parse([]byte(strings.Replace(c[0], c[1], c[2], 1))); paths(got) != c[3] {
			t.Errorf("%s to %s: %v, want %s", c[1], c[2], got, c[3])
		}
	}
}

func TestSlotsAreCutFromTheStartOfEachWindow(t *testing.T) {
	t.Parallel()
	c, _ := Parse([]byte(rig))
	if got := c.Slots(); !slices.Equal(got, []Window{{0, 45}, {600, 645}, {645, 690}}) {
		t.Error(got)
	}
}

const bar = `{"template":"resource","name":"Bar","duration":60,"limit":1,
	"windows":[{"start":"20:00","end":"02:00"},{"start":"9:30","end":720}]}`

func TestHoursMayBeTimesOfDayAndPassMidnight(t *testing.T) {
	t.Parallel()
	c, problems := Parse([]byte(bar))
	if problems != nil || !slices.Equal(c.Windows, []Window{{1200, 1440}, {570, 720}, {0, 120}}) {
		t.Error(c.Windows, problems)
	}
}

func TestATestsFileListsCallsWithObjectsAsArguments(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"cases":[{"tool":"open","arguments_json":" {}"}]}`: "",
		`{"cases":[]}`: "/cases",
		`{"cases":[{"tool":"","arguments_json":"[]"}]}`: "/cases/0/tool /cases/0/arguments_json",
		`{"cases":[{"tool":"open"}]}`:                   "/cases/0/arguments_json",
		`{"tests":[]}`:                                  "/",
	} {
		if _, got := ParseTests([]byte(text)); paths(got) != want {
			t.Errorf("%s: %v, want %s", text, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(rig))
	f.Add([]byte(bar))
	f.Add([]byte(sensor))
	f.Fuzz(func(t *testing.T, text []byte) {
		ParseTests(text)
		if c, problems := Parse(text); problems == nil && c.Template == Resource && len(c.Slots()) == 0 {
			t.Error("a valid resource has no slot")
		}
	})
}
