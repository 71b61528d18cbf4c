package input_test

import (
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/input"
)

type step struct {
	Count int           `json:"count"`
	Share *float64      `json:"share"`
	On    bool          `json:"on"`
	Wait  time.Duration `json:"wait"`
	Name  string        `json:"name"`
}

type plan struct {
	Count  int            `json:"count"`
	Steps  []step         `json:"steps"`
	Sizes  []uint8        `json:"sizes"`
	ByName map[string]int `json:"byname"`
	Extra  any            `json:"extra"`
}

// Each text is both JSON and YAML.
func TestANullIsNotReadAsZeroOrFalse(t *testing.T) {
	for text, want := range map[string]string{
		`{"steps": [{}, {"count": null}]}`: "line 1, column 26: ",
		`{"steps": [{"share": null}]}`:     "share must be a number, not",
		`{"steps": [{"on": null}]}`:        "on must be true or false, not",
		`{"steps": [{"wait": null}]}`:      "wait must be a duration, not",
		`{"sizes": [1, null]}`:             "line 1, column 15: ",
		`{"byname": {"a": null}}`:          "a must be a whole number, not",

		`{"steps": [{"name": null}], "sizes": null, "byname": null, "extra": [null]}`: "",
	} {
		f := input.File{Text: []byte(text)}
		for format, err := range map[string]error{"JSON": f.JSON(new(plan)), "YAML": f.YAML(new(plan))} {
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s as %s: %v, want %q", text, format, err, want)
			}
		}
	}
}

func TestAnEmptySettingKeepsItsDefault(t *testing.T) {
	p := plan{Count: 7}
	if err := (input.File{Text: []byte("count:\n")}).YAML(&p); err != nil || p.Count != 7 {
		t.Errorf("%d, %v", p.Count, err)
	}
}
