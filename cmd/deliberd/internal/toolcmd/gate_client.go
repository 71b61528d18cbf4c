package toolcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// toolTime is what a client's timeout leaves for the tool after the latest possible approval.
// Neither Codex nor Gemini CLI gives a tool more by default.
const toolTime = 10 * time.Minute

var notInEntryName = lazyregexp.New(`[^A-Za-z0-9_-]+`)

// clientFile is a settings file that has the gate's entry, or a part of it.
type clientFile struct {
	Client  clientconfig.Client `json:"client"`
	Path    string              `json:"path"`
	Written bool                `json:"written"` // false: it was up to date
}

// chosenClients are those of --client. It refuses one whose settings cannot be read.
func (g *gateInit) chosenClients() (clients []clientconfig.Client, _ error) {
	for _, name := range g.clients {
		c, err := agentNamed(name)
		if err != nil {
			return nil, cli.Usage("--client %v", err)
		}
		if _, err := c.Open(); err != nil {
			return nil, err
		}
		if !slices.Contains(clients, c) {
			clients = append(clients, c)
		}
	}
	return clients, nil
}

// install writes the gate's entry for all clients, or for none if one of them is refused.
func (g *gateInit) install(clients []clientconfig.Client, entry mcpServer, p *policy.Policy) (report []clientFile, _ error) {
	server := clientconfig.Server{
		Name:    notInEntryName.ReplaceAllString(cmp.Or(label(g.name), p.Server), "-"),
		Command: entry.Command, Args: entry.Args, Env: entry.Env,
		Inherit:  variablesIn(g.setup.o.headers),
		Timeout:  longestWait(p) + toolTime,
		Replaces: g.isThisGate,
	}
	var all []*clientconfig.File
	for _, c := range clients {
		files, err := c.AddServer(server)
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			all, report = append(all, f), append(report, clientFile{c, f.Path, f.Changed()})
		}
	}
	return report, clientconfig.Save(all...)
}

// isThisGate reports whether an entry's arguments start a gate with this policy file, or with one that gate init has
// written for this server and that has been deleted since.
func (g *gateInit) isThisGate(args []string) bool {
	file := clientconfig.Hook(args).Flag("--policy")
	deleted := strings.HasSuffix(file, "."+g.setup.o.serverID()+".yaml") && !cli.Exists(file)
	return file != "" && args[0] == "gate" && (deleted || sameFile(file, g.setup.o.Policy))
}

func longestWait(p *policy.Policy) (longest time.Duration) {
	for _, r := range p.Rules {
		if asksSomebody(r) {
			longest = max(longest, r.Timeout)
		}
	}
	return longest
}

func variablesIn(headers []string) (names []string) {
	os.Expand(strings.Join(headers, "\n"), func(name string) string {
		names = append(names, name)
		return ""
	})
	return names
}

// printClientStep says which files have the entry or, without --client, where it belongs.
func printClientStep(w io.Writer, out GateSetup) {
	if len(out.ClientFiles) > 0 {
		fmt.Fprint(w, "\n1. Restart your MCP client. Its settings now start the gate, and leave the asking to it:\n\n")
		for _, f := range out.ClientFiles {
			fmt.Fprintf(w, "   %-9s  %s\n", cmp.Or(cli.Yes(f.Written, "wrote"), "unchanged"), f.Path)
		}
		return
	}
	fmt.Fprint(w, "\n1. Add this to your MCP client's configuration:\n\n")
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	_ = enc.Encode(out.ClientConfig) // errors surface with the stream itself
	fmt.Fprint(w, "\n   Or run this command again with --client. It writes the entry in the client's own format,\n   with a timeout above the policy's and without the client's own prompt:\n\n")
	for _, c := range clientconfig.Clients {
		if paths, err := c.Paths(); err == nil {
			fmt.Fprintf(w, "   --client %-11s  %s\n", c, strings.Join(paths, " and "))
		}
	}
}
