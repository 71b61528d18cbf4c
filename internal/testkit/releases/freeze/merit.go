package main

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const report = "The north region answered within 5 ms.\nThe south region was down twice.\n"

// playMerit uses up the credit of kim's operator. In each round ada holds "north" alone against cyd and eve. The
// evaluator dee's measurement supports her, and kim checks the quotations.
func (c *cluster) playMerit() {
	mkdir(c.path("files"))
	check(os.WriteFile(c.path(releases.DocumentFile), []byte(report), 0o600))

	// The account starts with three overrulings, and the outcome of this one brings it to four.
	r := c.overrule("Which region takes the queue?", "spent")
	c.record.Finished["deliberatic/merit-repaid"] = confirmWinner(r)
	r.Act("kim", "outcome", object{"answer": "north"})
	for i := range 3 {
		r = c.overrule(fmt.Sprintf("Which region takes shard %d?", i), "spent")
		c.record.Finished[fmt.Sprint("deliberatic/merit-spent-", i)] = confirmWinner(r)
	}
	r = c.overrule("Which region takes the last shard?", "spent")
	r.Confirm(true, "ada")
	c.record.Open["deliberatic/merit-charged"] = r.ID
	c.record.Finished["deliberatic/merit-lacking"] = confirmWinner(c.overrule("Which region takes the spare?", "lacking"))

	r = c.openMerit("Which region was down?", "The north region was down twice.")
	c.witness(r)
	c.record.Finished["deliberatic/merit-false-quotation"] = confirmWinner(r)
	c.record.Open["deliberatic/merit-collecting"] = c.openMerit("Which region takes the next spare?", "").ID
}

// openMerit opens a round in which all participants have argued. Ada quotes the report, and so does cyd, unless
// the quotation is empty.
func (c *cluster) openMerit(title, quotation string) session.Round {
	const window = session.MaxWindowMS
	opened := c.Do("kim", "deliberatic.open", object{
		"title": title, "domain": session.Domain, "method": "merit", "tau": session.TauFast,
		"participants": []string{"ada", "cyd", "eve"}, "evaluators": []string{"dee"}, "checker": "kim",
		"documents": []object{{"name": "report.txt", "sha256": fmt.Sprintf("%x", sha256.Sum256([]byte(report)))}},
		"windows":   object{"collect_ms": window, "confirm_ms": window, "evidence_ms": window},
	})
	r := session.Round{Session: c.Session, ID: opened.ActionID}
	quoting := func(text string, fields object) object {
		body := object{"final": true}
		if text != "" {
			body["evidence"] = []object{{"type": "external", "quote": text}}
		}
		maps.Copy(body, fields)
		return body
	}
	r.Strong = r.Act("ada", "position", quoting("answered within 5 ms", object{"answer": "north"}))
	r.Weak = r.Act("cyd", "position", quoting(quotation, object{"answer": "south"}))
	r.Act("eve", "support", quoting("", object{"target": r.Weak}))
	return r
}

// witness has the checker and the evaluator act, which ends the collecting phase.
func (c *cluster) witness(r session.Round) {
	c.cli("round", "check", r.ID, releases.DocumentFile, "--as", "kim")
	r.Act("dee", "measure", object{"answer": "north", "source": "https://ci.example/runs/7", "text": "latency probe"})
}

// overrule brings a round to its confirmation. The credit for overruling the head count must be "spent" or "lacking".
func (c *cluster) overrule(title, credit string) session.Round {
	r := c.openMerit(title, "")
	c.witness(r)
	explained := c.Read("ada", "deliberatic.explain", object{"round": r.ID})
	if session.Field(explained, "head_count", "credit") != credit {
		fatalf("round %s is explained as %s, want the credit %s", r.ID, explained, credit)
	}
	return r
}

// confirmWinner has the participants confirm the leading answer until the round has its verdict.
func confirmWinner(r session.Round) string {
	r.ConfirmWinner("ada", "cyd", "eve")
	return r.ID
}
