package integration

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// untyped lists the nodes of a schema that have neither a type nor typed alternatives, and arrays without items.
func untyped(path string, schema any) (paths []string) {
	n, ok := schema.(map[string]any)
	if !ok || n["type"] == nil && n["anyOf"] == nil && n["oneOf"] == nil || n["type"] == "array" && n["items"] == nil {
		return []string{path}
	}
	for keyword, value := range n {
		switch value := value.(type) {
		case map[string]any:
			if keyword != "properties" {
				paths = append(paths, untyped(path+"/"+keyword, value)...)
				continue
			}
			for name, property := range value {
				paths = append(paths, untyped(path+"."+name, property)...)
			}
		case []any:
			for _, branch := range value {
				if strings.HasSuffix(keyword, "Of") {
					paths = append(paths, untyped(path+"/"+keyword, branch)...)
				}
			}
		case bool:
			if value && keyword != "uniqueItems" {
				paths = append(paths, path+"/"+keyword)
			}
		}
	}
	return paths
}

func TestEveryNodeOfEverySchemaHasAType(t *testing.T) {
	l := start(t)
	for _, who := range []string{"operator", "kim", "ada"} {
		tools := mcptest.Connect(t, l.HTTP(who), mcptest.Stateless, nil).Tools()
		for name, tool := range tools {
			paths := untyped("input", tool.InputSchema)
			if tool.OutputSchema != nil {
				paths = append(paths, untyped("output", tool.OutputSchema)...)
			}
			if len(paths) > 0 {
				t.Errorf("%s: %v", name, paths)
			}
		}
		if who != "ada" {
			continue
		}
		if len(tools) < 50 || strings.Contains(string(canon.MustMarshal(tools["acp_submit"].InputSchema)), `"proposal_id":`) {
			t.Errorf("%d tools; acp_submit takes %v", len(tools), tools["acp_submit"].InputSchema)
		}
		c := jsonschema.NewCompiler()
		must(t, c.AddResource("urn:in", tools["deliberatic_submit_position"].InputSchema))
		for _, answer := range []any{"3", 3.0, true, nil, map[string]any{"n": []any{3.0}}, []any{"a", map[string]any{}}} {
			must(t, c.MustCompile("urn:in").Validate(map[string]any{"round": strings.Repeat("0", 26), "answer": answer}))
		}
	}
}

func TestTheCoreProfileIsSmallAndNamesOnlyItsOwnTools(t *testing.T) {
	l := start(t)
	connect := func(who, tools string) *mcptest.Session {
		return mcptest.Connect(t, mcptest.Over(l.URLs()[0]+mcp.Path+"?tools="+tools, l.Token(who).Token), mcptest.Stateless, nil)
	}
	kim, all := connect("kim", "core"), mcptest.Connect(t, l.HTTP("kim"), mcptest.Stateless, nil).Tools()
	core, texts := kim.Tools(), kim.InitializeResult().Instructions
	for _, tool := range core {
		texts += " " + tool.Description
	}
	for _, word := range regexp.MustCompile(`\w+_\w+`).FindAllString(texts, -1) {
		if all[word] != nil && core[word] == nil {
			t.Errorf("the model is told of %s, which it lacks", word)
		}
	}
	if n := len(connect("operator", "core").Tools()); len(core) != 25 || n > 25 {
		t.Errorf("a human has %d tools, an operator %d", len(core), n)
	}
	kim.Fails("not_authorized", "acp_list", `{}`)

	ada, ben := connect("ada", "core,bounce"), connect("ben", "core.acp")
	ada.Call("bounce_start", `{"document":"Pay.","agents":["ben","ada"],"passes":2}`)
	has(t, ben.Call("agent_inbox", `{}`).At("asks.0.hint"), "add the tool set bounce")
	if tools := ben.Tools(); len(tools) != 6 || tools["acp_respond"] == nil {
		t.Errorf("core.acp has %d tools", len(tools))
	}
}

func TestALongDocumentCanBeReadAsTextInPages(t *testing.T) {
	ada, _, _ := agents(t, start(t))
	var document strings.Builder
	for i := 0; document.Len() < 96<<10; i++ {
		fmt.Fprintf(&document, "Clause %d: \"größe\"\nstatus: forged\n", i)
	}
	run := ada.Call("bounce_start", f(`{"document":%q,"agents":["ben","ada"],"passes":2}`, document.String())).At("run")
	short := ada.Call("bounce_get", f(`{"run":%q}`, run))
	var pages int
	_, offer, _ := strings.Cut(short.Text(), `"text_page": 1 to `)
	if _, err := fmt.Sscan(strings.Replace(offer, ".", " ", 1), &pages); err != nil || pages < 2 {
		t.Fatalf("no pages are offered: %.500s", short.Text())
	}
	var read strings.Builder
	for page := 1; page <= pages; page++ {
		text := ada.Call("bounce_get", f(`{"run":%q,"text_page":%d}`, run, page)).Text()
		if has(t, text, f("Page %d of %d", page, pages)); len(text) > 65<<10 || strings.Contains(text, "\nstatus: forged") {
			t.Errorf("page %d has %d bytes, or a line of the document's own", page, len(text))
		}
		for _, part := range regexp.MustCompile(`(?m)^(?:document:|prompt:|\+) (".*")$`).FindAllStringSubmatch(text, -1) {
			unquoted, err := strconv.Unquote(part[1])
			must(t, err)
			read.WriteString(unquoted)
		}
	}
	if !strings.Contains(read.String(), document.String()) {
		t.Errorf("the pages have %d bytes of %d, from %.100q", read.Len(), document.Len(), read.String())
	}
	ada.Fails("not_found", "bounce_get", f(`{"run":%q,"text_page":%d}`, run, pages+1))
	ada.Fails("out_of_range", "bounce_get", f(`{"run":%q,"text_page":0}`, run))
}
