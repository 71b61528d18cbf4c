package coalitioncmd

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const codeInvalidTree = "invalid_tree"

func (a *app) packCheckTree() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "check-tree FILE",
		Short: "Check a tree of components as a host does, and show it as text",
		Long: `FILE, or standard input for -, holds a JSON list of components, or an object with
that list in "components" and its data model in "data". Bindings are checked only
if there is a data model. To see the tree drawn, paste it into /#/catalog on any node.`,
		Example: "  deliberd pack check-tree tree.json\n  deliberd pack check-tree tree.json --pack workshop",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			known := catalog.Core()
			if dir != "" {
				p, err := a.loadPack(dir)
				if err != nil {
					return err
				}
				known = viewsOf(p).Catalog
			}
			return a.checkTree(known, given[0])
		},
	}
	cmd.Flags().StringVar(&dir, "pack", "", "the directory of a pack whose own components the tree may use")
	return cmd
}

func (a *app) checkTree(known *catalog.Catalog, path string) error {
	file, err := a.ReadInput(path)
	if err != nil {
		return err
	}
	surface, err := readSurface(file)
	if err != nil {
		return input.Refusal(machine.CodeMalformed, err)
	}
	text, problems := known.Text(surface, "message")
	if len(problems) > 0 {
		return a.treeError(file.Name, problems)
	}
	result := map[string]any{"valid": true, "text": text}
	a.warnOfPlaceholders(result, surface.Placeholders())
	return a.Show(result, func(w io.Writer) { fmt.Fprintf(w, "the tree is valid\n\n%s\n", text) })
}

// readSurface reads a tree, alone or with its data model.
func readSurface(file input.File) (catalog.Surface, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(file.Text), []byte("{")) {
		return catalog.Surface{Components: file.Text}, file.CheckJSON()
	}
	surface := catalog.Surface{Components: []byte("null")}
	err := file.JSON(&surface)
	return surface, err
}

// treeError prints a tree's problems, and is the command's error for them.
func (a *app) treeError(name string, problems []catalog.Problem) error {
	var listed []map[string]string
	for _, p := range problems {
		path := "/" + strings.Join(p.Path, "/")
		listed = append(listed, map[string]string{"rule": p.Rule, "path": path, "message": p.Message})
		if !a.JSONErrors() {
			fmt.Fprintf(a.Err, "%s: %s\n", name, p)
		}
	}
	return &client.Error{
		Code:    codeInvalidTree,
		Message: fmt.Sprintf("the tree has %d problem%s", len(problems), cli.Yes(len(problems) > 1, "s")),
		Fix:     "correct what is listed; `deliberd help surfaces` describes each rule",
		Data:    map[string]any{"problems": listed},
	}
}

func viewsOf(p *pack.Source) catalog.Views {
	views, _ := catalog.ParseViews(p.Views, p.RoleIDs()) // the loader has checked them, if there are any
	return views
}

// warnOfPlaceholders also adds them to a command's result, because --json prints no warnings.
func (a *app) warnOfPlaceholders(result map[string]any, names []string) {
	result["placeholders"] = append([]string{}, names...)
	for _, name := range names {
		a.Warn(name + " is a placeholder, which may not do what its name says; " +
			"/#/catalog on any node shows the implemented components")
	}
}
