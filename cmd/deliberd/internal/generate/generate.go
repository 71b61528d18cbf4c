// Package generate derives files from the program's declarations: the reference tables, the lists of MCP tools
// and A2A messages, the SDKs' types and methods, and the renderer's component table. The console's types are
// aliases of the TypeScript SDK's.
//
// Only package main can build the command tree, so a test of cmd/deliberd calls this package. [Command] runs that
// test with -update, and without the flag it fails if a file is stale.
package generate

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"
)

// Command writes all generated files, from the repository's root.
const Command = "go generate ./..."

// The lines around the generated part of a page.
const (
	beginBlock = "<!-- begin generated: " + Command + " -->\n"
	endBlock   = "<!-- end generated -->\n"
)

// Program is what only package main knows.
type Program struct {
	Root     *cobra.Command
	Commands map[string]string // the command that calls a method, by method
}

// File is a file that is generated wholly or in part.
type File struct {
	Path string // from the repository's root, with slashes
	// Render makes the file's content from its present content, which is empty if the file is missing.
	Render func(old string) (string, error)
}

// Files lists what is generated in a repository.
func Files(repository fs.FS, program Program) ([]File, error) {
	methods, err := discover()
	if err != nil {
		return nil, fmt.Errorf("list the methods: %w", err)
	}
	calls, err := sdkCalls(methods)
	if err != nil {
		return nil, err
	}
	events, err := sdkEvents()
	if err != nil {
		return nil, err
	}
	return []File{
		page("commands.md", func(string) (string, error) { return commandTables(program.Root), nil }),
		page("methods.md", func(string) (string, error) { return methodTables(methods, program.Commands), nil }),
		page("errors.md", func(old string) (string, error) { return errorTable(repository, old) }),
		page("configuration.md", func(string) (string, error) { return settingTable(), nil }),
		page("mcp.md", func(string) (string, error) { return toolTable() }),
		page("a2a.md", func(string) (string, error) { return messageTable() }),
		{"sdk/python/src/deliberd/types.py", func(string) (string, error) { return pythonTypes(calls, events) }},
		{"sdk/python/src/deliberd/_methods.py", func(string) (string, error) { return pythonMethods(calls), nil }},
		{"sdk/typescript/src/types.ts", func(string) (string, error) { return typescriptTypes(calls, events) }},
		{"sdk/typescript/src/methods.ts", func(string) (string, error) { return typescriptMethods(calls), nil }},
		{"web/src/catalog/components.json", func(string) (string, error) { return componentTable() }},
		{"web/src/proof/shapes.json", func(string) (string, error) { return proofShapes() }},
	}, nil
}

// page is a page of the reference with one generated block. The rest of it is written by hand.
func page(name string, block func(old string) (string, error)) File {
	return withBlock("docs/reference/"+name, block)
}

// withBlock is any file with one generated block. Its name starts at the repository's root.
func withBlock(name string, block func(old string) (string, error)) File {
	return File{name, func(text string) (string, error) {
		before, rest, begins := strings.Cut(text, beginBlock)
		old, after, ends := strings.Cut(rest, endBlock)
		if !begins || !ends {
			return "", fmt.Errorf("the page needs these lines around its generated part:\n%s%s", beginBlock, endBlock)
		}
		generated, err := block(old)
		if err != nil {
			return "", err
		}
		return before + beginBlock + "\n" + generated + "\n" + endBlock + after, nil
	}}
}
