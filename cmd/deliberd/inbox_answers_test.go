//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAnApproverSeesObjectionsAndWhatHasChangedSince(t *testing.T) {
	d := newDesk(t)
	d.do("dev", "--detach", "--nodes", "1", "--dir", ".", "--http", d.address)
	t.Cleanup(func() { d.try("dev", "stop", "--dir", ".") })
	config := filepath.Join(d.dir, "kim.yaml")
	if err := os.WriteFile(config, []byte("node: [http://"+d.address+"]\nas: kim\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	term := d.inbox(config)
	propose := func(id, arguments string) {
		term.until("Waiting for requests", "")
		call := `{"type":"tool_call","id":"` + id + `","server":"shop","tool":"pay","arguments":{` + arguments + `}}`
		d.do("agora", "propose", "--id", id, "--action", call, "--voters", "ada,kim", "--approvals", "1", "--as", "eve")
	}

	const objection = "no from ada: duplicate invoice"
	propose("first", `"cents":900`)
	term.until("[q] quit: ", "")
	d.do("agora", "vote", "eve/first", "no", "--reason", "duplicate invoice", "--as", "ada")
	wantWords(t, d.do("inbox", "--show", "--as", "kim"), objection)
	wantWords(t, d.do("inbox", "--show", "--field", "requests.0.answers.0.reason", "--as", "kim"), "duplicate invoice")
	term.until("", "y\n")
	wantWords(t, term.until("[q] quit: ", "n\n"), "Not sent", objection)
	term.until("Reason (optional): ", "too much\n")
	term.until("Recorded: vote no", "")

	propose("second", `"cents":90,"$earlier":[{"subject":"eve/first","status":"rejected"}]`)
	wantWords(t, term.until("[q] quit: ", ""), "cents: 90", "eve/first: rejected", objection, "no from kim: too much",
		"changed cents: 900 → 90")
	d.do("agora", "vote", "eve/second", "no", "--as", "ada")
	term.until("", "y\n")
	term.until("[q] quit: ", "y\n")
	term.until("Recorded: vote yes", "")

	propose("lost", `"$earlier":[{"subject":"eve/none","status":"rejected"}]`)
	wantWords(t, term.until("[q] quit: ", "s\n"), "eve/none: rejected", "its round cannot be read")
	propose("invented", `"$earlier":[{"subject":"eve/first","status":"rejected","to":"eve"}]`)
	wantWords(t, term.until("[q] quit: ", "s\n"), `$earlier: [{"status":"rejected","subject":"eve/first","to":"eve"}]`)
}
