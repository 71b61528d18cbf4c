package standard_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// erasureCases each take one decision to its end. Together they send every kind of action on a decision, with
// [erasing.text] in every field that takes free text.
var erasureCases = []func(*erasing) archive.Subject{
	agoraRound, acpProposal, acpCall, acpRequirement, bounceRun, fastRound, meritRound, reviewedRound, requiredRound,
	emergencyRound, gatedCall, revokedCall, startedRequest, withdrawnRequest, coalitionRoom, governedRound, loggedDay,
	approvedPush,
}

// notOnADecision are the actions of protocols with decisions that change something of the whole cluster.
var notOnADecision = []string{
	"acp.configure", "deliberatic.ratify", "deliberatic.amend", "deliberatic.vote",
	"coalition.serve", "coalition.confirm", "coalition.renew", "coalition.install_pack",
}

// notText are the fields whose schema allows any text, but which hold only an id, a path, a number or a signature.
var notText = []string{
	"agora.propose id", "agora.propose quorum.value",
	"agora.vote passkey.authenticator_data", "agora.vote passkey.client_data", "agora.vote passkey.signature",
	"agora.acknowledge passkey.authenticator_data", "agora.acknowledge passkey.client_data",
	"agora.acknowledge passkey.signature",
	"agora.veto passkey.authenticator_data", "agora.veto passkey.client_data", "agora.veto passkey.signature",
	"acp.submit requires.id", "acp.submit responsible", "acp.escalate responsible",
	"bounce.start lenses.name", "bounce.start markers",
	"deliberatic.certify certificate", "gate.use instead_of",
	"agora.propose request.id", "agora.propose request.require", "gate.use request.id", "gate.use request.require",
	"gate.start id", "gate.finish id", "gate.withdraw id", "gate.log source", "gate.redeem rule",
	"coalition.sign sig", "coalition.redact redact", "coalition.store_picture key",
	"coalition.sign verdict.policy_id", "coalition.sign verdict.redact",
	"coalition.submit envelopes.verdict.policy_id", "coalition.submit envelopes.verdict.redact",
	"coalition.submit envelopes.agent.kid", "coalition.submit envelopes.owner.kid",
}

// lasting are the keys that may name a decision after its erasure, by machine and prefix.
var lasting = map[string][]string{
	"retention":   {""},                                   // the record of the erasure
	"agora":       {"\xff", "n/"},                         // the tombstone, and the index by id
	"acp":         {"\xff", "l/"},                         // the tombstone, and the links of other proposals
	"bounce":      {"\xff"},                               // the tombstone
	"deliberatic": {"\xff", "H"},                          // the tombstone, and the history of ratings
	"coalition":   {"\xff", "gone/", "stubs/", "former/"}, // the tombstone, and what proves the log
	"gate":        {"h", "x"},                             // a hold, which has only hashes and expires
}

func TestErasureLeavesNoTextOfAnyAction(t *testing.T) {
	w := newErasing(t)
	for _, decide := range erasureCases {
		subject := decide(w)
		w.checkStored(subject)
		w.erase(subject)
	}
	w.checkCoverage()
}

func TestErasureLeavesNoTextOfAnArchivedDecision(t *testing.T) {
	w := newErasing(t)
	for _, decide := range erasureCases {
		subject := decide(w)
		w.checkStored(subject)
		before := w.status()
		w.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
		w.wait(time.Minute)
		if now := w.status(); now.Segments == before.Segments || now.Decisions == before.Decisions && subject.Kind != archive.Activity {
			t.Fatalf("%v was not archived", subject)
		}
		w.do("op", "membership.retain", archive.Policy{})
		w.erase(subject)
	}
}

// Responses are hashed into the log, so the frozen versions must give them as their releases do.
func TestRefusalsNameTheirDecisionOnlyFromVersion4(t *testing.T) {
	for version, want := range map[uint64][]string{
		3:           nil,
		4:           {"coalition.sign", "constitution_violated", "no_plan", "unknown_option"},
		fsm.Version: {"coalition.sign", "constitution_violated", "no_plan", "unknown_document", "unknown_option"},
	} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			w := newErasing(t)
			w.setVersion(version)
			for _, decide := range erasureCases {
				decide(w)
			}
			var named []string
			for _, answer := range w.answers {
				var result struct{ Refused, Coalition any }
				_ = json.Unmarshal(answer.Result, &result) // a refusal has none
				if result.Refused != nil && result.Coalition != nil {
					named = append(named, "coalition.sign")
				}
				if r := answer.Refusal; r != nil && (r.Data["round"] != nil || r.Data["coalition"] != nil) {
					named = append(named, r.Code)
				}
			}
			slices.Sort(named)
			if named = slices.Compact(named); !slices.Equal(named, want) {
				t.Errorf("these refusals name their decision: %q, want %q", named, want)
			}
		})
	}
}

// erasing is a state that remembers which texts were sent in which fields.
type erasing struct {
	*ageing
	texts    int
	sent     map[string]string // the field of each text of the present decision, such as "agora.vote reason"
	covered  map[string]bool   // the kinds that were sent, and the fields that had a text
	erasures uint64
}

// voters has two, so that a Coalition message can wait for the other's Steward.
var voters = []string{"node", "node2"}

func newErasing(t *testing.T) *erasing {
	g := newGenesis(t)
	g.Voters, g.Signatures = nil, nil
	for _, name := range voters {
		g.Voters = append(g.Voters, membership.Voter{
			Node: key(name).Public().PeerID(), Operator: "op",
			PBFTKey: key("pbft " + name).Public().X(), AttestKey: key("attest " + name).Public().X(),
		})
	}
	slices.SortFunc(g.Voters, func(a, b membership.Voter) int { return cmp.Compare(a.Node, b.Node) })
	if err := g.SignBy(key("op")); err != nil {
		t.Fatal(err)
	}
	return &erasing{ageing: newAgeingOf(t, g), sent: map[string]string{}, covered: map[string]bool{}}
}

var markedText = regexp.MustCompile(`SECRET [a-z]{6}`)

// text makes a new marked text. It has no digits, which a Steward could take for a telephone number.
func (w *erasing) text() string {
	w.texts++
	return "SECRET " + strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprintf("%06d", w.texts))
}

// act sends an action that must succeed, and notes where it has marked texts. It returns its id and its result.
func (w *erasing) act(actor, kind string, body any) (id string, result object) {
	w.Helper()
	w.covered[kind] = true
	w.noteBody(kind, body)
	answer := w.apply(w.sign(actor, kind, body)).Answers[0]
	if answer.Refusal != nil {
		w.Fatalf("%s: %v", kind, answer.Refusal)
	}
	w.must(json.Unmarshal(answer.Result, &result))
	return answer.ActionID, result
}

// refuse sends an action whose refusal may quote the decision. The state keeps refusals too.
func (w *erasing) refuse(code, actor, kind string, body any) {
	w.Helper()
	w.noteBody(kind, body)
	w.refused(code, actor, kind, body)
}

func (w *erasing) noteBody(kind string, body any) {
	w.Helper()
	var decoded any
	w.must(json.Unmarshal(canon.MustMarshal(body), &decoded))
	w.note(kind+" ", decoded)
}

func (w *erasing) query(name string, params object) (result object) {
	w.Helper()
	text, err := w.f.Query(w.tx, name, "ada", canon.MustMarshal(params))
	w.must(err)
	w.must(json.Unmarshal(text, &result))
	return result
}

// note reports whether a part of a body has a marked text. An array's items have the path of the array.
func (w *erasing) note(path string, value any) (marked bool) {
	field := strings.TrimSuffix(path, ".")
	switch value := value.(type) {
	case string:
		for _, text := range markedText.FindAllString(value, -1) {
			marked = true
			w.sent[text] = cmp.Or(w.sent[text], field)
		}
	case []any:
		for _, item := range value {
			marked = w.note(path, item) || marked
		}
	case object:
		for name, item := range value {
			marked = w.note(path+name+".", item) || marked
		}
	}
	w.covered[field] = w.covered[field] || marked
	return marked
}

// keysWith lists the keys that hold a text, plainly or in base64, which is how JSON stores bytes.
func (w *erasing) keysWith(text string) []string {
	keys := w.holding(text)
	for skipped := range 3 {
		rest := text[skipped:]
		keys = append(keys, w.holding(base64.StdEncoding.EncodeToString([]byte(rest[:len(rest)/3*3])))...)
	}
	return keys
}

// checkStored makes sure that the search can find a decision's texts, so that their absence means something.
func (w *erasing) checkStored(subject archive.Subject) {
	w.Helper()
	for text := range w.sent {
		if len(w.keysWith(text)) > 0 {
			return
		}
	}
	w.Errorf("the state has no text of %v before its erasure", subject)
}

func (w *erasing) erase(subject archive.Subject) {
	w.Helper()
	w.do("op", "membership.erase", subject)
	w.wait(10 * time.Second)
	w.erasures++
	w.do("node", "retention.purged", retention.Purged{Erasure: w.erasures})

	const cure = "add its key to the machine's archive.Hooks (for Agora and Deliberatic, endedRound), emit its event " +
		"under the decision's id, or put that id into its response; see CONTRIBUTING.md, \"Add an action\""
	for _, text := range slices.Sorted(maps.Keys(w.sent)) {
		if keys := w.keysWith(text); len(keys) > 0 {
			w.Errorf("the text of %s survives the erasure of %v in %v: %s", w.sent[text], subject, keys, cure)
		}
	}
	clear(w.sent)
	for key := range w.tx {
		name, own, _ := strings.Cut(strings.TrimPrefix(key, "m"), "\x00")
		lasts := slices.ContainsFunc(lasting[name], func(prefix string) bool { return strings.HasPrefix(own, prefix) })
		if key[0] == 'm' && strings.Contains(own, subject.ID) && !lasts && !w.isRequired(name, own) {
			w.Errorf("the key %q of %s survives the erasure of %v: %s", own, name, subject, cure)
		}
	}
}

// isRequired reports whether a key is ACP's record of a decision that a proposal requires.
func (w *erasing) isRequired(name, key string) bool {
	required, ok := strings.CutPrefix(key, "o/")
	return name == "acp" && ok && len(w.holding("macp\x00l/"+required+"\x00")) > 0
}

// checkCoverage compares what the cases have sent with the tables of the machines that take part in erasures.
func (w *erasing) checkCoverage() {
	for _, m := range standard.Machines() {
		if hooks := archive.HooksOf(m.Name()); hooks.Ended == nil && hooks.Notes == nil {
			continue
		}
		for _, kind := range m.Kinds() {
			if !slices.Contains(notOnADecision, kind.Name) {
				w.checkKind(kind)
			}
		}
	}
}

func (w *erasing) checkKind(kind machine.Kind) {
	if !w.covered[kind.Name] {
		w.Errorf("no erasure case sends %s: send it in one of erasureCases (fsm/standard/erasure_cases_test.go) "+
			"with w.text() in each free-text field, or list it in notOnADecision", kind.Name)
		return
	}
	var body bodySchema
	w.must(json.Unmarshal(kind.Schema, &body))
	for _, field := range body.freeText(kind.Name + " ") {
		namesDecision := field == kind.Name+" roundId" || field == kind.Name+" subject"
		if !w.covered[field] && !namesDecision && !slices.Contains(notText, field) {
			w.Errorf("no erasure case has a text in %q: put w.text() there (fsm/standard/erasure_cases_test.go), "+
				"or list the field in notText if its handler takes no free text", field)
		}
	}
}

// bodySchema is the part of a JSON Schema that says where a body takes free text.
type bodySchema struct {
	Type, Format, Pattern string
	Enum                  []any
	Items                 *bodySchema
	Properties            map[string]bodySchema
	AdditionalProperties  *bodySchema
	closed                bool // the schema false
}

func (s *bodySchema) UnmarshalJSON(text []byte) error {
	type keywords bodySchema
	if text[0] != '{' {
		s.closed = string(text) == "false"
		return nil
	}
	return json.Unmarshal(text, (*keywords)(s))
}

var unicodeEscape = regexp.MustCompile(`\\u([0-9A-Fa-f]{4})`)

// freeText lists the fields that take any JSON, or a string with a space in it.
func (s bodySchema) freeText(path string) (fields []string) {
	switch {
	case s.closed || s.Enum != nil || s.Format != "":
		return nil
	case s.Items != nil:
		return s.Items.freeText(path)
	case s.Properties != nil:
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			fields = append(fields, s.Properties[name].freeText(path+name+".")...)
		}
		return fields
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.freeText(path)
	case slices.Contains([]string{"integer", "number", "boolean"}, s.Type):
		return nil
	}
	if !regexp.MustCompile(unicodeEscape.ReplaceAllString(s.Pattern, `\x{$1}`)).MatchString("SECRET text") {
		return nil
	}
	return []string{strings.TrimSuffix(path, ".")}
}
