package report

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"slices"
)

// These types are the part of OTLP's JSON encoding that a trace of a round uses. The collector's own
// package would add 40,000 lines to the program, so only the tests use it, to check the encoding.

type traces struct {
	ResourceSpans []resourceSpans `json:"resourceSpans"`
}

type resourceSpans struct {
	Resource   resource     `json:"resource"`
	ScopeSpans []scopeSpans `json:"scopeSpans"`
}

type resource struct {
	Attributes []attribute `json:"attributes,omitempty"`
}

type scopeSpans struct {
	Scope scope   `json:"scope"`
	Spans []*span `json:"spans"`
}

type scope struct {
	Name string `json:"name"`
}

type span struct {
	TraceID    string      `json:"traceId,omitempty"`
	SpanID     string      `json:"spanId,omitempty"`
	Parent     string      `json:"parentSpanId,omitempty"`
	Name       string      `json:"name"`
	Kind       int         `json:"kind"`
	Start      uint64      `json:"startTimeUnixNano,string,omitempty"`
	End        uint64      `json:"endTimeUnixNano,string,omitempty"`
	Attributes []attribute `json:"attributes,omitempty"`
	Events     []spanEvent `json:"events,omitempty"`
	Status     spanStatus  `json:"status"`
}

type spanEvent struct {
	Time       uint64      `json:"timeUnixNano,string,omitempty"`
	Name       string      `json:"name"`
	Attributes []attribute `json:"attributes,omitempty"`
}

type spanStatus struct {
	Code int `json:"code"`
}

// Values of OTLP's enumerations SpanKind and StatusCode.
const (
	spanKindInternal = 1
	statusCodeOK     = 1
)

type attribute struct {
	Key   string         `json:"key"`
	Value attributeValue `json:"value"`
}

type attributeValue struct {
	String string `json:"stringValue"`
}

// attributes pairs each key with the value that follows it, and omits empty values.
func attributes(pairs ...string) []attribute {
	var out []attribute
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			out = append(out, attribute{pair[0], attributeValue{pair[1]}})
		}
	}
	return out
}

// hexID encodes the ID of a trace or span. In OTLP an ID of zeros means none, and is omitted.
func hexID(id []byte) string {
	if len(bytes.Trim(id, "\x00")) == 0 {
		return ""
	}
	return hex.EncodeToString(id)
}

// encodeSpans returns an OTLP export request with the spans of one resource.
func encodeSpans(of resource, spans []*span) ([]byte, error) {
	scoped := scopeSpans{scope{"github.com/deliberd/deliberd/proof/report"}, spans}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(traces{[]resourceSpans{{of, []scopeSpans{scoped}}}})
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), err
}
