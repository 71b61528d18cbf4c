// These vectors have valid signatures over content that no correct voter signs, so only the reading of that content
// can refuse them. web/tests/verifier.spec.ts checks that the console accepts none that Go refuses.

package proof_test

import (
	"encoding/base64"
	"encoding/json"
	"path"
	"strings"

	"filippo.io/edwards25519"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// eachChange calls use with every text that differs from a value's JSON in one field or item.
func (c *cluster) eachChange(value any, use func(what string, text []byte)) {
	original := canon.MustMarshal(value)
	decode := func() (root map[string]any) {
		c.must(json.Unmarshal(original, &root))
		return root
	}
	for i := range slotsIn("", decode(), nil) {
		for _, change := range []string{"dropped", "shadowed", `null`, `true`, `-1`, `0.5`, `"x"`, `[]`, `{}`} {
			root := decode()
			s := slotsIn("", root, nil)[i]
			switch change {
			case "dropped":
				s.drop()
			case "shadowed": // encoding/json ignores the case of a name
				root[strings.ToUpper(path.Base(s.path))] = 0.5
			default:
				s.set(json.RawMessage(change))
			}
			use(s.path+" is "+change, canon.MustMarshal(root))
		}
	}
}

// only signs a log whose one leaf has this text. The cluster's own log must be empty, and stays so.
func (c *cluster) only(text []byte) proof.Leaf {
	c = c.fork()
	c.texts = [][]byte{text}
	c.log.AppendData(text)
	return c.leaf(1, 0)
}

func (c *cluster) firstRecord(kind string, data any) fsm.Record {
	return fsm.Record{Data: canon.MustMarshal(data), Genesis: c.genesis.Hash(), Type: kind, Subject: roundID}
}

func (c *cluster) signed(name string, p *proof.Proof) *proofVector {
	vector := proofVector{Name: name, Genesis: c.genesis.Encode(), Proof: p.Encode()}
	c.out.signed = append(c.out.signed, vector)
	return &vector
}

func (v *vectors) signedLinks() {
	c := v.cluster(1, 0)
	link := func(name string, text []byte) *proofVector {
		leaf := c.only(text)
		return c.signed("a link: "+name, c.proof(leaf, leaf))
	}
	voters := c.newVoters(2, "north")
	c.eachChange(c.firstRecord(machine.EpochEvent, membership.VotersChanged{
		Epoch: 2, Voters: voters[:1], Operators: c.genesis.OperatorKeys(), Unconfirmed: []membership.Unconfirmed{{}},
	}), func(what string, text []byte) { link(what, text) })

	secondKey := func(key []byte) []membership.Voter {
		second := voters[1]
		second.AttestKey = base64.RawURLEncoding.EncodeToString(key)
		return []membership.Voter{voters[0], second}
	}
	point := func(key []byte) *edwards25519.Point { return must(new(edwards25519.Point).SetBytes(key)) }
	first, small := must(base64.RawURLEncoding.DecodeString(voters[0].AttestKey)), make([]byte, 32)
	twin := voters[1]
	twin.Node = voters[0].Node
	for _, bad := range []struct {
		name   string
		voters []membership.Voter
	}{
		{"no voters", []membership.Voter{}},
		{"too many voters", c.newVoters(pbft.MaxMembers+1, "north")},
		{"one node twice", []membership.Voter{voters[0], twin}},
		{"one key twice", secondKey(first)},
		{"a negated key", secondKey(new(edwards25519.Point).Negate(point(first)).Bytes())},
		{"a key plus a point of small order", secondKey(new(edwards25519.Point).Add(point(first), point(small)).Bytes())},
		{"a key of small order", secondKey(small)},
		{"a key that is no point", secondKey(append([]byte{2}, small[1:]...))},
		{"a short key", secondKey([]byte{3})},
	} {
		record := c.firstRecord(machine.EpochEvent, membership.VotersChanged{Epoch: 2, Voters: bad.voters})
		if _, err := link(bad.name, canon.MustMarshal(record)).verify(); err == nil {
			v.Errorf("a link with %s is accepted", bad.name)
		}
	}
}

func (v *vectors) signedAnswers() {
	c := v.cluster(1, 0)
	valid := c.fork()
	answer := valid.entry(answered)[0]
	c.eachChange(json.RawMessage(valid.texts[0]), func(what string, text []byte) {
		c.signed("an entry: "+what, withAnswer(c.proof(c.only(text)), answer))
	})
	kept := func(what string, text []byte) {
		fork := c.fork()
		answer := fork.entry(string(text))[0]
		c.signed("a response: "+what, withAnswer(c.proof(fork.leaf(1, 0)), answer))
	}
	c.eachChange(json.RawMessage(severalAnswers[2]), kept)
	kept("a repeated field", []byte(`{"seq":"x",`+answered[1:]))
	kept("an integer with a fraction", []byte(strings.Replace(answered, "1", "1.0", 1)))
}

func (v *vectors) signedApprovals() {
	f := &forger{v.cluster(1, 0), v.forger().people}
	resolved := func(what string, data []byte) {
		record := f.firstRecord("agora.resolved", json.RawMessage(data))
		f.signed("an approval: "+what, f.proof(f.only(canon.MustMarshal(record))))
	}
	f.eachChange(fields{"approval": approvedBy(f.touched(f.vote("ada")))}, resolved)

	asserted := func(actor, id string) *machine.Approval {
		action, device := must(sign.Decode(f.vote("ada").Answer)), authenticator.New("ada")
		action.Actor, action.ID = actor, id
		var body fields
		f.must(json.Unmarshal(action.Body, &body))
		body["passkey"] = device.Assert(action)
		action.Body = canon.MustMarshal(body)
		return approvedBy(machine.Approver{ID: actor, Answer: must(action.Encode()), Passkey: &device.Passkey})
	}
	resolved("an id that is no ULID", canon.MustMarshal(fields{"approval": asserted("ada", "x")}))
	resolved("the same under a name in upper case", canon.MustMarshal(fields{"APPROVAL": asserted("ada", "x")}))
	resolved("no actor", canon.MustMarshal(fields{"approval": asserted("", decisionID)}))
	resolved("a long actor", canon.MustMarshal(fields{"approval": asserted(strings.Repeat("é", 65), decisionID)}))
}
