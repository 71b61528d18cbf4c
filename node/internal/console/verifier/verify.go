// Command verifier checks for the console what the TypeScript SDK cannot. For js/wasm it is a
// function that a web worker calls. Elsewhere it reads requests from standard input, one per line,
// so that tests can compare the committed WebAssembly and the SDK with the current source.
package main

import (
	"bytes"
	"encoding/json"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/proof/evidence"
)

// request asks to verify a file against a genesis. Without a file it checks only the genesis.
type request struct {
	Genesis    string   `json:"genesis"`    // or a trust file
	File       *string  `json:"file"`       // a proof or an exported round
	Recoveries []string `json:"recoveries"` // hashes of the accepted recoveries
	Pins       []string `json:"pins"`       // that the browser remembers
}

type response struct {
	Cluster string           `json:"cluster,omitempty"` // hash of the genesis
	Name    string           `json:"name,omitempty"`
	Leaf    *provenLeaf      `json:"leaf,omitempty"`
	Round   *provenRound     `json:"round,omitempty"`
	Pins    []string         `json:"pins,omitempty"` // that the file has shown
	Error   *machine.Refusal `json:"error,omitempty"`
}

type provenLeaf struct {
	Record     *fsm.Record      `json:"record"` // null if its text is withheld
	Answer     *fsm.Kept        `json:"answer,omitempty"`
	Size       uint64           `json:"size"`
	Root       string           `json:"root"`
	Attested   evidence.Quorum  `json:"attested"`
	Faults     int              `json:"tolerated"`
	Recoveries []proof.Recovery `json:"recoveries,omitempty"`

	Restores []membership.Restore `json:"restores,omitempty"`
	Passkeys []string             `json:"passkeys,omitempty"` // the approvers whose assertions verify
}

type provenRound struct {
	*evidence.Report
	Arguments []deliberatic.ArgumentRecord `json:"arguments"`
	Graded    []deliberatic.GradedArgument `json:"graded"`
	Carried   string                       `json:"carried_by"`
}

// handle turns a request into a response, both JSON.
func handle(text []byte) []byte {
	var req request
	var res response
	err := json.Unmarshal(text, &req)
	if err == nil {
		res, err = verify(req)
	}
	if err != nil {
		refusal, ok := machine.IsRefusal(err)
		if !ok { // package merkle has errors of its own
			refusal = machine.Refuse(evidence.CodeWrong, "give the file exactly as it was exported", "%v", err)
		}
		res = response{Error: refusal}
	}
	out, _ := json.Marshal(res) // every part was read from JSON
	return out
}

func verify(req request) (response, error) {
	trusted, err := trustfile.Parse([]byte(req.Genesis))
	if err != nil {
		return response{}, err
	}
	res := response{Cluster: trusted.Genesis.Hash(), Name: trusted.Genesis.Name}
	if req.File == nil {
		return res, nil
	}
	trust, err := trusted.Trust(req.Recoveries)
	if err == nil {
		err = trust.Pin(req.Pins)
	}
	switch {
	case err != nil:
		return response{}, err
	case isProof(*req.File):
		res.Leaf, err = verifyProof([]byte(*req.File), trust)
	default:
		res.Round, err = verifyExport([]byte(*req.File), trusted.Genesis, trust)
	}
	res.Pins = trust.Pins()
	return res, err
}

func isProof(file string) bool {
	var fields struct{ Leaf json.RawMessage }
	return json.Unmarshal([]byte(file), &fields) == nil && fields.Leaf != nil
}

func verifyProof(text []byte, trust *proof.Trust) (*provenLeaf, error) {
	p, err := proof.Parse(text)
	if err != nil {
		return nil, err
	}
	c, err := trust.Check(p)
	if err != nil {
		return nil, err
	}
	passkeys, err := c.Passkeys()
	if err != nil {
		return nil, err
	}
	voters, _ := trust.Committee(c.Epoch) // Check has followed the links to it
	return &provenLeaf{
		Record: c.Record, Answer: c.Answer, Size: c.Head.Size, Root: c.Head.Root.String(), Faults: c.Faults, Recoveries: c.Recoveries, Restores: c.Restores,
		Attested: evidence.Quorum{Epoch: c.Epoch, Signers: c.Signers, Voters: voters.N()}, Passkeys: passkeys,
	}, nil
}

func verifyExport(text []byte, genesis membership.Genesis, trust *proof.Trust) (*provenRound, error) {
	report, err := evidence.VerifyWith(bytes.TrimRight(text, "\r\n"), genesis, trust)
	if err != nil {
		return nil, err
	}
	return &provenRound{report, report.Account.Arguments, report.Account.Graded.Arguments, report.CarriedBy()}, nil
}
