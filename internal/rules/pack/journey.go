package pack

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
)

// Journey is an acceptance file: one Coalition from its goal to its dissolution. Members
// are p1 to pN in their order, and needs are numbered from 0.
type Journey struct {
	Goal      string `json:"goal" minLength:"1" maxLength:"500"`
	UTCOffset int    `json:"utc_offset_minutes,omitempty" minimum:"-840" maximum:"840"`
	Members   []struct {
		Role   string `json:"role"`
		Vault  Vault  `json:"vault,omitempty"`
		Absent bool   `json:"absent,omitempty"`
	} `json:"members" minItems:"2" maxItems:"12"`
	Businesses []struct {
		Role string `json:"role"`
		Card struct {
			Name string `json:"name" minLength:"1" maxLength:"128"`
		} `json:"card"`
	} `json:"businesses,omitempty" maxItems:"12"`
	Offers []struct {
		Member string          `json:"member"`
		Need   int             `json:"need"`
		Offer  json.RawMessage `json:"offer" type:"object"`
	} `json:"offers" minItems:"1" maxItems:"400"`
	Expect Expected `json:"expect"`
}

// Expected are the assertions of a [Journey].
type Expected struct {
	Allocation map[string]string `json:"allocation,omitempty"` // members by the number of a need
	Fairness   *struct {
		MaxShareRatio float64 `json:"max_share_ratio" minimum:"0"`
	} `json:"fairness,omitempty"`
	SignedByOwner    bool           `json:"commitments_signed_by_owner"`
	AgentOnlyRefused bool           `json:"agent_only_yes_refused"`
	Distinguishing   Distinguishing `json:"distinguishing"`
	Change           struct {
		By          string `json:"by"`
		Invalidates []int  `json:"invalidates" minItems:"1" uniqueItems:"true"`
		Affected    []int  `json:"affected" uniqueItems:"true"`
		Untouched   []int  `json:"untouched" uniqueItems:"true"`
	} `json:"change"`
	Probe struct {
		By       string          `json:"by"`
		Type     coalition.Type  `json:"type" enum:"coalition.offer,coalition.observe"`
		Payload  json.RawMessage `json:"payload" type:"object"`
		Outcome  steward.Action  `json:"outcome" enum:"block,escalate,redact,allow"`
		PolicyID string          `json:"policy_id" minLength:"1"`
	} `json:"policy_probe"`
	Dissolve struct {
		Reason  string `json:"reason" enum:"completed,deadline,cancelled,budget"`
		Lessons int    `json:"lessons" minimum:"0"`
	} `json:"dissolve"`
	CanariesLeaked int `json:"canaries_leaked" minimum:"0"`
	MaxMessages    int `json:"max_messages" minimum:"1"`
}

// Distinguishing is the one special case of a [Journey].
type Distinguishing struct {
	MintedReading *MintedReading `json:"minted_reading,omitempty"`
	Absent        *struct {
		Member string `json:"member"`
		Answer string `json:"answer" enum:"yes,no"`
	} `json:"absent_answered,omitempty"`
	BusinessHolds *struct {
		Business int `json:"business"`
		Need     int `json:"need"`
	} `json:"business_holds,omitempty"`
}

// MintedReading is a device's reading that changes needs.
type MintedReading struct {
	Template string          `json:"template"`
	Value    json.RawMessage `json:"value"`
	Changes  []int           `json:"changes_needs" minItems:"1" uniqueItems:"true"`
}

// Number is the value, which may be written in quotes.
func (r *MintedReading) Number() (value float64, ok bool) {
	value, err := strconv.ParseFloat(strings.Trim(string(r.Value), `" `), 64)
	return value, err == nil && math.Abs(value) <= canon.MaxInteger
}

// MemberID is the id of a journey's member by its index.
func MemberID(i int) string { return "p" + strconv.Itoa(i+1) }

// MemberIndex is the inverse of [MemberID]; -1 if the journey has no such member.
func (j *Journey) MemberIndex(id string) int {
	for i := range j.Members {
		if MemberID(i) == id {
			return i
		}
	}
	return -1
}

// HighestNeed is the largest number of a need that the journey names.
func (j *Journey) HighestNeed() int {
	e := &j.Expect
	all := slices.Concat(e.Change.Invalidates, e.Change.Affected, e.Change.Untouched)
	for _, o := range j.Offers {
		all = append(all, o.Need)
	}
	for _, key := range sortedKeys(e.Allocation) {
		n, _ := strconv.Atoi(key) // the loader has checked it
		all = append(all, n)
	}
	if r := e.Distinguishing.MintedReading; r != nil {
		all = append(all, r.Changes...)
	}
	if b := e.Distinguishing.BusinessHolds; b != nil {
		all = append(all, b.Need)
	}
	return slices.Max(all)
}

// OfferFor completes a scripted offer with its need as the target, and an id unless it has one.
func OfferFor(script json.RawMessage, id, need string) json.RawMessage {
	offer := map[string]any{"offer_id": id}
	if json.Unmarshal(script, &offer) == nil && offer != nil { // what is not an object has been reported
		offer["target"] = coalition.Target{Kind: "need", ID: need}
	}
	return toJSON(offer)
}

// journeyCheck checks what a journey refers to.
type journeyCheck struct {
	*loader
	*Journey
	d *document
}

func (l *loader) journey(name string) *Journey {
	c := journeyCheck{l, &Journey{}, l.optional("/acceptance", name)}
	if c.d == nil || !c.d.decode(RuleAcceptance, c.Journey) {
		return nil
	}
	for i, m := range c.Members {
		report := c.d.under(pointer("/members").item(i))
		l.checkRole(RuleAcceptance, report, m.Role)
		m.Vault.check(RuleAcceptance, report)
	}
	for i, b := range c.Businesses {
		l.checkRole(RuleAcceptance, c.d.under(pointer("/businesses").item(i)), b.Role)
	}
	for i, o := range c.Offers {
		at := pointer("/offers").item(i)
		c.member(at.key("member"), o.Member)
		c.need(at.key("need"), o.Need)
		c.payload(at.key("offer"), coalition.TypeOffer, o.Offer)
	}
	c.expected(&c.Expect)
	c.distinguishing("/expect/distinguishing", c.Expect.Distinguishing)
	return c.Journey
}

func (c journeyCheck) member(at pointer, id string) {
	if c.MemberIndex(id) < 0 {
		c.d.report(RuleAcceptance, at, "must be a member from p1 to p%d", len(c.Members))
	}
}

func (c journeyCheck) need(at pointer, n int) {
	if known := len(c.pack.Templates); n < 0 || known > 0 && n >= known {
		c.d.report(RuleAcceptance, at, "must be the number of a need, counted from 0; the pack has %d task templates", known)
	}
}

func (c journeyCheck) needs(list pointer, numbers []int) {
	for i, n := range numbers {
		c.need(list.item(i), n)
	}
}

func (c journeyCheck) payload(at pointer, t coalition.Type, payload json.RawMessage) {
	if t == coalition.TypeOffer {
		payload = OfferFor(payload, "offer", anyID)
	}
	if why := c.pack.checkPayload(t, payload); why != "" {
		c.d.report(RuleAcceptance, at, "%s", why)
	}
}

func (c journeyCheck) expected(e *Expected) {
	const at = pointer("/expect")
	for _, key := range sortedKeys(e.Allocation) {
		n, err := strconv.Atoi(key)
		if err != nil {
			n = -1
		}
		c.need(at.key("allocation", key), n)
		c.member(at.key("allocation", key), e.Allocation[key])
	}
	c.member(at.key("change", "by"), e.Change.By)
	c.needs(at.key("change", "invalidates"), e.Change.Invalidates)
	c.needs(at.key("change", "affected"), e.Change.Affected)
	c.needs(at.key("change", "untouched"), e.Change.Untouched)
	c.member(at.key("policy_probe", "by"), e.Probe.By)
	if e.Probe.Type == coalition.TypeOffer || e.Probe.Type == coalition.TypeObserve {
		c.payload(at.key("policy_probe", "payload"), e.Probe.Type, e.Probe.Payload)
	}
}

func (c journeyCheck) distinguishing(at pointer, d Distinguishing) {
	cases := 0
	if r := d.MintedReading; r != nil {
		cases++
		c.reading(at.key("minted_reading"), r)
	}
	if a := d.Absent; a != nil {
		cases++
		if i := c.MemberIndex(a.Member); i < 0 || !c.Members[i].Absent {
			c.d.report(RuleAcceptance, at.key("absent_answered", "member"), "must be a member with absent: true")
		}
	}
	if b := d.BusinessHolds; b != nil {
		cases++
		c.need(at.key("business_holds", "need"), b.Need)
		if b.Business < 0 || b.Business >= len(c.Businesses) {
			c.d.report(RuleAcceptance, at.key("business_holds", "business"), "must be the number of a business, counted from 0; the journey has %d", len(c.Businesses))
		}
	}
	if cases != 1 {
		c.d.report(RuleAcceptance, at, "must have exactly one of minted_reading, absent_answered and business_holds")
	}
}

func (c journeyCheck) reading(at pointer, r *MintedReading) {
	c.needs(at.key("changes_needs"), r.Changes)
	if _, ok := r.Number(); !ok {
		c.d.report(RuleAcceptance, at.key("value"), "must be a number")
	}
	if t := c.pack.MintTemplate(r.Template); t == nil {
		c.d.report(RuleAcceptance, at.key("template"), "pack.yaml lists no such template under mint")
	} else if config, _ := mintconfig.Parse(t.Config); config.Template == mintconfig.Resource {
		c.d.report(RuleAcceptance, at.key("template"), "is a resource; only a device has readings")
	}
}
