package coalitioncmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
)

func (a *app) packCommand() *cobra.Command {
	c := cli.Group("pack", "Write, test and install Discipline Packs for Coalitions",
		"  deliberd pack new workshop\n  deliberd pack validate workshop\n  deliberd pack accept workshop\n  deliberd pack install workshop --as operator",
		a.packNew(), a.packValidate(), a.packCheckTree(), a.packEval(), a.packAccept(),
		a.packSign(), a.packVerify(), a.packInstall(), a.packList(), a.packConnectors(),
	)
	c.Long = `A Discipline Pack is a directory of data that adapts Coalitions to one kind of job:
roles, tasks, extra fields, policies, and texts for agents. See "deliberd help packs".

Exit codes: 0 success, 1 the pack is invalid or failed a test, 2 invalid usage.`
	return c
}

// loadPack reads and checks the pack in a directory, and prints its problems.
func (a *app) loadPack(dir string) (*pack.Source, error) {
	source, err := packdir.Load(dir)
	return source, a.packError(dir, err)
}

// packError is the command's error for an error of package pack or packdir.
func (a *app) packError(dir string, err error) error {
	var problems pack.Problems
	var unreadable *fs.PathError
	switch {
	case errors.As(err, &unreadable):
		return &cli.UsageError{Message: "cannot read the pack: " + cli.Visible(err.Error()), Fix: "name the directory that contains " + pack.ManifestFile}
	case !errors.As(err, &problems):
		return err
	}
	if !a.JSONErrors() {
		for _, p := range problems {
			p.File = filepath.Join(dir, filepath.FromSlash(p.File))
			fmt.Fprintln(a.Err, strings.ReplaceAll(p.String(), "\n", " "))
		}
	}
	return &client.Error{
		Code: pack.CodeInvalid, Message: fmt.Sprintf("the pack in %s has %d problem%s", dir, len(problems), cli.Yes(len(problems) > 1, "s")),
		Fix: "correct what is listed; `deliberd help packs` describes each rule", Data: map[string]any{"problems": problems},
	}
}

func (a *app) packValidate() *cobra.Command {
	return &cobra.Command{
		Use:     "validate DIRECTORY",
		Short:   "Check a pack and list every problem with its rule, file and line",
		Example: "  deliberd pack validate workshop",
		Args:    cli.Args("DIRECTORY"),
		RunE: func(_ *cobra.Command, given []string) error {
			p, err := a.loadPack(given[0])
			if err != nil {
				return err
			}
			result := map[string]any{"valid": true, "name": p.Name, "version": p.Version, "hash": p.Hash}
			a.warnOfPlaceholders(result, viewsOf(p).Placeholders())
			return a.Show(result, func(w io.Writer) {
				fmt.Fprintf(w, "%s %s is valid\n", p.Name, p.Version)
				cli.Facts(w, "hash", p.Hash)
			})
		},
	}
}

func (a *app) packNew() *cobra.Command {
	var name string
	cmd := &cobra.Command{
		Use:     "new DIRECTORY",
		Short:   "Create a small working pack to start from",
		Example: "  deliberd pack new workshop",
		Args:    cli.Args("DIRECTORY"),
		RunE: func(_ *cobra.Command, given []string) error {
			dir := given[0]
			if whole, err := filepath.Abs(dir); name == "" && err == nil {
				name = strings.NewReplacer(" ", "-", "_", "-", ".", "-").Replace(strings.ToLower(filepath.Base(whole)))
			}
			switch err := packdir.New(dir, name); {
			case errors.As(err, new(pack.Problems)):
				return &cli.UsageError{Message: fmt.Sprintf("%q cannot be the name of a pack", name), Fix: "add --name with 1 to 64 lowercase letters, digits and hyphens"}
			case errors.Is(err, fs.ErrExist):
				return &cli.UsageError{Message: dir + " is not empty", Fix: "name a new or an empty directory"}
			case err != nil:
				return err
			}
			return a.Show(map[string]string{"name": name, "directory": dir}, func(w io.Writer) {
				fmt.Fprintf(w, "created the pack %s in %s\nnext: edit %s, then run: deliberd pack validate %q\n", name, dir, filepath.Join(dir, pack.ManifestFile), dir)
			})
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "the pack's name (default: the directory's)")
	return cmd
}
