// Package otlp sends a trace to an OpenTelemetry collector, as OTLP/HTTP with JSON. It reads the
// OTEL_EXPORTER_OTLP_* variables of the OpenTelemetry specification.
package otlp

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"net/url"
	"time"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals.
const (
	CodeRefused     = "collector_refuses"
	CodeUnreachable = "unreachable"
	CodeTLS         = "tls_failed"
	CodeBadSetting  = "bad_otlp_setting"
)

// Exporter sends to one collector.
type Exporter struct {
	Timeout time.Duration // of one Send, retries included; 0 if the environment sets none

	url    *url.URL
	header http.Header
	gzip   bool
	tls    *tls.Config
	retry  httpout.Retry
}

// String is the collector's URL without credentials.
func (e *Exporter) String() string { return httpout.MaskURL(e.url.String()) }

// Send posts a trace, and retries as OTLP prescribes.
func (e *Exporter) Send(ctx context.Context, trace []byte) error {
	header := e.header.Clone()
	header.Set("Content-Type", "application/json")
	if e.gzip {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, _ = w.Write(trace) // a buffer does not fail
		_ = w.Close()
		header.Set("Content-Encoding", "gzip")
		trace = packed.Bytes()
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url.String(), bytes.NewReader(trace))
	if err != nil {
		return badURL("the URL", e.url.String())
	}
	req.Header = header
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = e.tls
	defer transport.CloseIdleConnections()
	body, err := httpout.Policy{Client: &http.Client{Transport: transport}, Retry: e.retry}.Do(req)
	if failed := httpout.As(err); failed != nil {
		return e.refusal(failed)
	}
	return e.checkAccepted(body)
}

func (e *Exporter) refusal(failed *httpout.Error) error {
	code, fix := CodeRefused, failed.Advice()
	switch {
	case failed.Problem == httpout.TLS:
		code, fix = CodeTLS, fix+"; "+prefix+"CERTIFICATE names a private authority"
	case failed.Problem == httpout.Unreachable, failed.Problem == httpout.Timeout:
		code = CodeUnreachable
	case failed.Problem == httpout.Redirect, failed.Status == http.StatusUnauthorized, failed.Status == http.StatusForbidden:
		fix += "; " + prefix + "HEADERS sets headers"
	}
	return machine.Refuse(code, fix, "%s did not take the trace: %v", e, failed)
}

// checkAccepted reads the body of a 2xx response. An empty one, or one in protobuf, is a success.
func (e *Exporter) checkAccepted(body []byte) error {
	if bytes.HasPrefix(bytes.TrimSpace(body), []byte("<")) {
		return machine.Refuse(CodeRefused, "give the URL of the collector's OTLP/HTTP receiver, usually on port 4318", "%s responds with a web page, so it is no collector", e)
	}
	var response struct {
		PartialSuccess struct {
			RejectedSpans json.Number
			ErrorMessage  string
		}
	}
	_ = json.Unmarshal(body, &response)
	if partial := response.PartialSuccess; partial.RejectedSpans != "" && partial.RejectedSpans != "0" {
		return machine.Refuse(CodeRefused, "see the collector's log", "%s rejected %.20s spans: %s", e, partial.RejectedSpans, httpout.SecretsOf(e.url, e.header).Line(partial.ErrorMessage))
	}
	return nil
}
