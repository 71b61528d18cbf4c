package conformance

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// The levels.
const (
	LevelMember  = "member"
	LevelVault   = "vault"
	LevelHost    = "host"
	LevelSurface = "surface"
)

// The statuses of a test.
const (
	Pass   = "pass"
	Fail   = "fail"
	NotRun = "not run"
)

// KID is the key id in a report's signature.
const KID = "conformance"

// Test is the result of one test.
type Test struct {
	ID       string `json:"id"`
	Title    string `json:"title"`
	Status   string `json:"status"`
	Evidence string `json:"evidence,omitempty"` // with a pass
	Reason   string `json:"reason,omitempty"`   // otherwise
}

// Report is what an implementer may publish. It has the form of the reference runner's.
type Report struct {
	RunnerVersion string             `json:"runner_version"`
	Target        string             `json:"target"`
	Level         string             `json:"level"`
	UTCTime       string             `json:"utc_time"`
	Tests         []Test             `json:"tests"`
	PublicKey     coalition.OwnerKey `json:"public_key"`
	Signature     string             `json:"signature,omitempty"` // detached JWS over the JCS form of the rest
}

// Sign dates and signs the report.
func (r Report) Sign(key coalition.Key, now time.Time) (Report, error) {
	r.UTCTime, r.PublicKey, r.Signature = now.UTC().Format(time.RFC3339), key.Public().JWK(), ""
	text, err := canon.Marshal(r)
	if err == nil {
		r.Signature, err = key.SignText(text)
	}
	return r, err
}

// Passed counts the tests that have passed.
func (r Report) Passed() int {
	return len(slices.DeleteFunc(slices.Clone(r.Tests), func(t Test) bool { return t.Status != Pass }))
}

// Verify checks a report's signature under the key that it carries. It covers fields that [Report] does not have.
func Verify(text []byte) (r Report, key coalition.PublicKey, err error) {
	var fields map[string]json.RawMessage
	var head struct {
		Report
		Tests []struct {
			Test
			Evidence json.RawMessage `json:"evidence"` // other runners write objects
		} `json:"tests"`
	}
	if err := errors.Join(canon.Decode(text, &fields), json.Unmarshal(text, &head)); err != nil || head.Signature == "" {
		return r, key, machine.Refuse(machine.CodeMalformed, "name a file that `deliberd coalition conform --level` has written", "this is no signed conformance report")
	}
	r = head.Report
	for _, t := range head.Tests {
		r.Tests = append(r.Tests, t.Test)
	}
	if key, err = r.PublicKey.Public(); err != nil {
		return r, key, err
	}
	delete(fields, "signature")
	signed, err := canon.Marshal(fields)
	raw, unusable := sign.ParseX(r.PublicKey.X)
	if err != nil || unusable != nil || (machine.Signature{Key: raw, KID: key.KID(), Typ: "JOSE", Payload: signed, JWS: r.Signature}).Verify() != nil {
		return r, key, machine.Refuse(machine.CodeBadSignature, "get the report again from its author", "the report's signature does not verify")
	}
	return r, key, nil
}

// HostTests are the findings that count at the host level, in the protocol's order.
func HostTests(found []conform.Finding) (tests []Test) {
	var first error
	for _, f := range found {
		t := Test{ID: f.Test, Title: f.Rule, Status: Pass}
		switch {
		case errors.Is(f.Err, conform.ErrNotRun) && first != nil:
			t.Status, t.Reason = NotRun, "an earlier test failed: "+first.Error()
		case f.Err != nil:
			t.Status, t.Reason, first = Fail, f.Err.Error(), f.Err
		}
		if t.Reason = printable(t.Reason); f.Test >= "C-09" {
			tests = append(tests, t)
		}
	}
	slices.SortFunc(tests, func(a, b Test) int { return strings.Compare(a.ID, b.ID) })
	return tests
}

// printable makes a text with a target's words in it fit for a report and a terminal.
func printable(text string) string { return member.Printable(strings.ToValidUTF8(text, "?"), 600) }
