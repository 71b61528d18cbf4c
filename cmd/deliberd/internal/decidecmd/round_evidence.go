package decidecmd

import (
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// widthHelp says what the protocol calls confidence.
const widthHelp = "the width of the confidence interval, 0 (certain) to 1 (unknown): larger means weaker"

// evidenceFlags take evidence in two ways: --evidence with all of an item,
// repeated, or --type, --value, --width and so on for one item.
type evidenceFlags struct {
	whole                                  []string
	typ, value, width, samples, source, at string
	tokens, latency, output                string // measurements, in whole items only
	quotes, documents                      []string
}

func (e *evidenceFlags) register(f *pflag.FlagSet) {
	f.StringArrayVar(&e.whole, "evidence", nil, "an evidence item, as type=performance,value=0.9,width=0.2[,samples=N][,at=TIME][,source=URI] or type=external,source=URI; tokens=N, latency_ms=N and output=SCHEMA are recorded but have no weight (repeatable)")
	f.StringArrayVar(&e.quotes, "quote", nil, "exact text from one of the round's documents, for its checker to look for (repeatable)")
	f.StringArrayVar(&e.documents, "document", nil, "name of the quoted document, if the round has several: once, or once for each --quote")
	f.StringVar(&e.typ, "type", "", "for a single evidence item: its type (performance, resource, schema, latency, historical or external)")
	f.StringVar(&e.value, "value", "", "for a single evidence item: its value, normalized to the range 0 to 1")
	f.StringVar(&e.width, "width", "", "for a single evidence item: "+widthHelp)
	f.StringVar(&e.samples, "samples", "", "for a single evidence item: its sample size")
	f.StringVar(&e.source, "source", "", "for a single evidence item: the URI of its source")
	f.StringVar(&e.at, "at", "", "for a single evidence item: when it was observed, such as 2026-01-15T08:00:00Z (default: now)")
}

// items are the evidence that was given. With some, none is an error.
func (e *evidenceFlags) items(some bool) ([]deliberatic.Evidence, error) {
	out, err := e.quotations()
	if err != nil {
		return nil, err
	}
	for _, text := range e.whole {
		one, err := parseEvidence(text)
		if err != nil {
			return nil, err
		}
		item, err := one.item()
		if err != nil {
			return nil, err
		}
		out = append(out, item)
	}
	if e.typ+e.value+e.width+e.samples+e.source+e.at != "" {
		item, err := e.item()
		if err != nil {
			return nil, err
		}
		out = append(out, item)
	}
	if some && len(out) == 0 {
		return nil, cli.Usage("give evidence: --evidence type=performance,value=0.9,width=0.2, or --type, --value and --width, or --quote")
	}
	return out, nil
}

// quotations takes each text as it is, and not as @FILE, because lines of diffs and programs begin with @.
func (e *evidenceFlags) quotations() (out []deliberatic.Evidence, _ error) {
	named := len(e.documents)
	if named > len(e.quotes) || (named > 1 && named < len(e.quotes)) {
		return nil, cli.Usage("--document says where a --quote is from: give it once, or once for each --quote")
	}
	for i, text := range e.quotes {
		if strings.TrimSpace(text) == "" {
			return nil, cli.Usage("--quote is empty; give text from the document")
		}
		item := deliberatic.Evidence{Type: "external", Quote: text}
		if named > 0 {
			item.Document = e.documents[i%named]
		}
		out = append(out, item)
	}
	return out, nil
}

// parseEvidence reads "type=…,value=…,width=…". A source may hold commas when
// it stands last.
func parseEvidence(text string) (*evidenceFlags, error) {
	var e evidenceFlags
	for rest := text; rest != ""; {
		var part string
		if rest = strings.TrimSpace(rest); strings.HasPrefix(strings.ToLower(rest), "source=") {
			part, rest = rest, ""
		} else {
			part, rest, _ = strings.Cut(rest, ",")
		}
		name, value, ok := strings.Cut(part, "=")
		if !ok {
			return nil, cli.Usage("--evidence %q: %q is not name=value", text, part)
		}
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
		to := map[string]*string{"type": &e.typ, "value": &e.value, "width": &e.width, "samples": &e.samples, "source": &e.source, "at": &e.at, "tokens": &e.tokens, "latency_ms": &e.latency, "output": &e.output}[name]
		switch {
		case name == "confidence":
			return nil, cli.Usage("--evidence %q: use width for what the protocol calls confidence: it is %s", text, widthHelp)
		case to == nil:
			return nil, cli.Usage("--evidence %q: %q is none of type, value, width, samples, source, at, tokens, latency_ms, output", text, name)
		case *to != "":
			return nil, cli.Usage("--evidence %q: %s is given twice", text, name)
		}
		*to = value
	}
	return &e, nil
}

func (e *evidenceFlags) item() (deliberatic.Evidence, error) {
	typ, err := input.Keyword(e.typ, deliberatic.EvidenceTypes[:]...)
	out := deliberatic.Evidence{Type: typ, Source: e.source, Timestamp: e.at, Output: e.output}
	if err != nil {
		return out, cli.Usage("the type of evidence is %q; use one of %s", e.typ, strings.Join(deliberatic.EvidenceTypes[:], ", "))
	}
	measured := false
	for _, m := range []struct {
		name, text string
		to         **float64
	}{{"tokens", e.tokens, &out.Tokens}, {"latency_ms", e.latency, &out.LatencyMS}} {
		if m.text == "" {
			continue
		}
		n, err := input.Number(m.text)
		if err != nil || n < 0 {
			return out, cli.Usage("%s of evidence is %q; give a number from 0", m.name, m.text)
		}
		*m.to, measured = &n, true
	}
	if e.value != "" || e.width != "" || !measured && e.output == "" && e.source == "" {
		value, err := input.Share(e.value)
		if err != nil {
			return out, cli.Usage("the value of evidence is %q; normalize it to a number from 0 to 1", e.value)
		}
		width, err := input.Share(e.width)
		if err != nil {
			return out, cli.Usage("the width of evidence is %q; give %s", e.width, widthHelp)
		}
		out.Value, out.Confidence = &value, &width
	}
	if e.samples != "" {
		n, err := input.Int(e.samples, 53)
		if err != nil || n < 1 {
			return out, cli.Usage("the sample size of evidence is %q; give a whole number from 1, or leave it out", e.samples)
		}
		out.SampleSize = n
	}
	if out.Timestamp == "" {
		out.Timestamp = time.Now().UTC().Format("2006-01-02T15:04:05Z")
	} else if _, err := time.Parse(time.RFC3339Nano, out.Timestamp); err != nil {
		at, err := input.Time(e.at)
		if err != nil {
			return out, cli.Usage("the time of evidence is %q, %v", e.at, err)
		}
		out.Timestamp = at.UTC().Format(time.RFC3339Nano)
	}
	return out, nil
}
