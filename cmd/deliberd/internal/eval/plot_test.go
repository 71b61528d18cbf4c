package eval

import (
	"encoding/xml"
	"strings"
	"testing"
)

func TestAPlotIsWellFormedAndKeepsItsTitleAsText(t *testing.T) {
	t.Parallel()
	for _, text := range []string{generate(10, 700, 600), table("T"), table("A"), "task,agent,answer,truth\n1,ada,,x\n"} {
		svg := mustRun(t, mustRead(t, text), Options{TruthEvery: 1}).Plot("<script>&\x01\xff%d")
		var parsed struct {
			Title string     `xml:"title"`
			Lines []struct{} `xml:"polyline"`
		}
		if err := xml.Unmarshal(svg, &parsed); err != nil || !strings.HasPrefix(parsed.Title, "<script>&\ufffd\ufffd%d: tasks") || len(parsed.Lines) < 8 {
			t.Errorf("title %q and %d lines (%v) in\n%s", parsed.Title, len(parsed.Lines), err, svg)
		}
		if strings.Contains(string(svg), "NaN") || strings.Contains(string(svg), "Inf") {
			t.Errorf("a coordinate is not finite in\n%s", svg)
		}
	}
}
