package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/api/rpc"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm/standard"
)

const (
	repository      = "../.."
	updateReference = "go generate ./..."

	beginGenerated = "<!-- begin generated: " + updateReference + " -->\n"
	endGenerated   = "<!-- end generated -->\n"
)

// Each reference page has one block that is generated from the declarations.
func TestTheReferenceTablesAreCurrent(t *testing.T) {
	t.Parallel()
	for page, generate := range map[string]func(t *testing.T, old string) string{
		"docs/reference/methods.md":       methodTables,
		"docs/reference/errors.md":        errorTable,
		"docs/reference/configuration.md": settingTable,
		"docs/reference/commands.md":      commandTables,
		"docs/reference/older-releases.md": conflictTable,
	} {
		t.Run(filepath.Base(page), func(t *testing.T) {
			path := filepath.Join(repository, page)
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			before, rest, begins := strings.Cut(string(text), beginGenerated)
			old, after, ends := strings.Cut(rest, endGenerated)
			if !begins || !ends {
				t.Fatalf("%s lacks one of the lines\n%s%s", page, beginGenerated, endGenerated)
			}
			want := "\n" + generate(t, old) + "\n"
			switch {
			case old == want:
			case *update:
				if err := os.WriteFile(path, []byte(before+beginGenerated+want+endGenerated+after), 0o644); err != nil {
					t.Fatal(err)
				}
			default:
				t.Errorf("%s is stale; run\n\t%s\nlines it has:\n%slines it should have:\n%s", page, updateReference, linesOnlyIn(old, want), linesOnlyIn(want, old))
			}
		})
	}
}

// linesOnlyIn returns the lines of a that b does not have.
func linesOnlyIn(a, b string) string {
	others := slices.Collect(strings.Lines(b))
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(a)), func(line string) bool { return slices.Contains(others, line) }), "")
}

// markdownHead starts a table.
func markdownHead(columns ...string) string {
	return markdownRow(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func markdownRow(cells ...string) string {
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// markdownText escapes what would end a table cell or start markup.
var markdownText = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`).Replace

func markdownCode(text string) string { return "`" + strings.ReplaceAll(text, "|", `\|`) + "`" }

// discoveredMethod is an entry of the answer to rpc.discover.
type discoveredMethod struct {
	Name, Summary string
	Deprecated    bool
	Auth          string   `json:"x-auth"`
	By            []string `json:"x-by"`
}

// discoverMethods asks the JSON-RPC handler, which adds its own methods to those of the machines.
func discoverMethods(t *testing.T) []discoveredMethod {
	t.Helper()
	backend := apitest.New()
	for _, m := range standard.Machines() {
		backend.Actions = append(backend.Actions, m.Kinds()...)
		backend.Reads = append(backend.Reads, m.Queries()...)
	}
	handler, err := rpc.New(rpc.Config{Backend: backend, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	request := httptest.NewRequest(http.MethodPost, "/rpc", strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}`))
	request.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)
	var answer struct {
		Result struct{ Methods []discoveredMethod }
	}
	if err := json.Unmarshal(response.Body.Bytes(), &answer); err != nil || len(answer.Result.Methods) == 0 {
		t.Fatalf("rpc.discover answered %.200s (%v), want a list of methods", response.Body, err)
	}
	return slices.DeleteFunc(answer.Result.Methods, func(m discoveredMethod) bool { return m.Deprecated })
}

// methodTables lists the JSON-RPC methods, one table for each prefix.
func methodTables(t *testing.T, _ string) string {
	var out strings.Builder
	last := ""
	for _, m := range discoverMethods(t) {
		if prefix, _, _ := strings.Cut(m.Name, "."); prefix != last {
			fmt.Fprintf(&out, "\n## %s\n\n%s", prefix, markdownHead("method", "type", "caller", "summary"))
			last = prefix
		}
		kind, caller := "query", map[string]string{"bearer": "token holder", "none": "anyone"}[m.Auth]
		if m.Auth == "signature" {
			kind, caller = "action", strings.Join(m.By, ", ")
		}
		out.WriteString(markdownRow(markdownCode(m.Name), kind, caller, markdownText(m.Summary)))
	}
	return strings.TrimPrefix(out.String(), "\n")
}

// settingTable lists the configuration keys with their defaults.
func settingTable(*testing.T, string) string {
	var out strings.Builder
	out.WriteString(markdownHead("key", "default", "flag", "meaning"))
	values := cli.Defaults()
	for _, k := range cli.Knobs {
		value, flag := "", ""
		if text := cli.YAMLValue(k.At(&values)); text != `""` && text != "[]" {
			value = markdownCode(text)
		}
		if slices.Contains(cli.ClientKnobs, k.Key) || slices.Contains(cli.NodeKnobs, k.Key) {
			flag = markdownCode("--" + k.Flag())
		}
		out.WriteString(markdownRow(markdownCode(k.Key), value, flag, markdownText(k.About)))
	}
	return out.String()
}

// commandTables lists the commands that --help shows, one table for each of its groups.
func commandTables(*testing.T, string) string {
	root := (&app{&cli.App{}}).root()
	var tables []string
	for _, group := range append(root.Groups(), &cobra.Group{Title: "Other"}) {
		rows := ""
		for _, c := range root.Commands() {
			// The jepsen commands differ by operating system, and the page must not.
			if c.GroupID == group.ID && c.Name() != "jepsen" {
				rows += commandRows(c)
			}
		}
		if rows != "" {
			tables = append(tables, "## "+strings.TrimSuffix(group.Title, ":")+"\n\n"+markdownHead("command", "summary")+rows)
		}
	}
	return strings.Join(tables, "\n")
}

func commandRows(c *cobra.Command) string {
	if !c.IsAvailableCommand() {
		return ""
	}
	use := strings.TrimPrefix(c.Parent().CommandPath()+" "+c.Use, "deliberd ")
	rows := markdownRow(markdownCode(use), markdownText(c.Short))
	for _, child := range c.Commands() {
		rows += commandRows(child)
	}
	return rows
}
