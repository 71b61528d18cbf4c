package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
)

// releasedGuide has the blocks of commands of each page in the guide of the last release, 0.6.0. They must work
// unchanged with today's program. A later change may edit them only by an upgrade step that the changelog gives.
// A new release replaces them with its own.
//
// The test that follows a page runs them. While the page has the same commands, one run covers both; see [followIn].
const releasedGuide = "cmd/deliberd/testdata/released-guide"

// asReleased returns the document with the last release's commands for a page of the guide. Any other document, and
// a page that is newer than that release, stands for itself.
func asReleased(doc string) string {
	dir, name := path.Split(doc)
	frozen := path.Join(releasedGuide, name)
	if _, err := os.Stat(filepath.Join(repository, frozen)); err != nil || dir != "docs/guide/" {
		return doc
	}
	return frozen
}

// A page that is renamed or deleted must not take the run of its released commands with it.
func TestTheCommandsOfTheReleasedGuideAreAllRun(t *testing.T) {
	t.Parallel()
	var followed []string
	for _, name := range must(filepath.Glob("*_test.go")) {
		followed = append(followed, followedIn(t, name, nil)...)
	}
	for _, file := range must(os.ReadDir(filepath.Join(repository, releasedGuide))) {
		page, frozen := "docs/guide/"+file.Name(), path.Join(releasedGuide, file.Name())
		switch {
		case slices.Contains(followed, page), slices.Contains(followed, frozen):
		case file.Name() == "programs.md" && commandsOf(t, page) == commandsOf(t, frozen): // sdk/manual follows the page
		default:
			t.Errorf("no test runs the commands in %s: pass that file to follow", frozen)
		}
	}
}

func TestAPageThatATestOnlyMentionsIsNotFollowed(t *testing.T) {
	t.Parallel()
	const source = `package main
		func TestRuns(t *testing.T) {
			const page = "constant.md"
			wantWords(t, followIn(t, env, page, "literal.md"), "output.md")
			wantGuideOutput(t, "guide.md", "output.md")
		}
		func TestReads(t *testing.T) {
			const page = "read.md"
			os.ReadFile(page) // follow(t, "comment.md")
		}`
	want := []string{"constant.md", "literal.md", "guide.md"}
	if got := followedIn(t, "example_test.go", source); !slices.Equal(got, want) {
		t.Errorf("the followed pages are %q, want %q", got, want)
	}
}

// followedIn lists the documents whose commands a Go file runs. It reads the file if source is nil.
// It knows only arguments that are a string literal, or a constant with one.
func followedIn(t *testing.T, name string, source any) (docs []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, declaration := range file.Decls {
		constants := map[string]ast.Expr{}
		for node := range ast.Preorder(declaration) {
			switch node := node.(type) {
			case *ast.ValueSpec:
				for i, value := range node.Values {
					constants[node.Names[i].Name] = value
				}
			case *ast.CallExpr:
				for _, doc := range documentArguments(node) {
					if constant, ok := doc.(*ast.Ident); ok {
						doc = constants[constant.Name]
					}
					if literal, ok := doc.(*ast.BasicLit); ok {
						docs = append(docs, must(strconv.Unquote(literal.Value)))
					}
				}
			}
		}
	}
	return docs
}

// documentArguments returns the arguments of a call that name documents to run.
func documentArguments(call *ast.CallExpr) []ast.Expr {
	function, ok := call.Fun.(*ast.Ident)
	if !ok {
		return nil
	}
	switch function.Name {
	case "follow":
		return call.Args[1:]
	case "followWith", "followIn":
		return call.Args[2:]
	case "wantGuideOutput":
		return call.Args[1:2]
	}
	return nil
}
