package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const rigConfig = `{"template": "resource", "name": "Test rig", "windows": [{"start": 540, "end": 720}], "duration": 60, "limit": 2}`

// makeHome writes what the commands keep for a user who has configured no cluster.
func (c *cluster) makeHome() {
	c.initGate()
	c.askPanel()
	c.mintThings()
	run(c.command("pack", "new", "workshop"))
	c.keep("signed.json", "pack", "sign", "workshop", "--as", "share/deliberd/gate/keys/kim.json")
}

// keep runs a command, and writes its JSON output to a file.
func (c *cluster) keep(file string, args ...string) []byte {
	out := []byte(run(c.command(append(args, "--json")...)))
	check(os.WriteFile(c.path(file), out, 0o600))
	return out
}

// initGate sets up a gate with its local node, and has kim approve one call.
func (c *cluster) initGate() {
	defer func() { _ = c.command("gate", "stop").Run() }() // only a failure leaves the node running
	setup := run(c.command("gate", "init", "--person", "kim", "--http", c.newProcess("").HTTP, "--json", "--", toolServer))
	audit := strings.TrimSuffix(session.Field([]byte(setup), "policy"), ".yaml") + ".audit.jsonl"
	gate, call := c.startCall(audit, "todo")
	run(c.command("acp", "resolve", call.Subject, "approved"))
	check(gate.Wait())
	run(c.command("gate", "stop"))
}

// askPanel asks two models twice, and reports the outcome of the first question only.
func (c *cluster) askPanel() {
	const completion = `{"choices": [{"finish_reason": "stop",
		"message": {"role": "assistant", "content": "{\"answer\": \"no\", \"reasons\": \"It has a divisor.\"}"}}]}`
	models := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, completion) // the command reports a lost reply
	}))
	defer models.Close()
	ask := func(question string) string {
		return session.Field(c.keep("asked.json", "ask", question, "--model", "small@"+models.URL, "--model", "large@"+models.URL), "round")
	}
	run(c.command("ask", "outcome", ask("Is 91 prime?"), "no"))
	ask("Is 57 prime?")
}

// mintThings mints a resource with an unconfirmed hold, and a device with a reading.
func (c *cluster) mintThings() {
	for name, config := range map[string]string{"rig": rigConfig, "rack": rackConfig} {
		check(os.WriteFile(c.path(name+".json"), []byte(config), 0o600))
		run(c.command("mint", "new", name, "--from", name+".json"))
		run(c.command("mint", "approve", name, "--yes"))
	}
	run(c.command("mint", "hold", "rig", "09:00"))
	run(c.command("mint", "record", "rack", "temperature=24.5"))
}
