package raftpath

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// destructive are the names of functions and methods that can delete or overwrite stored data.
var destructive = []string{
	"DeleteRange", "StoreLog", "StoreLogs", "move", "setAnchor", "wipe", "spill", // Raft's log
	"Delete", "Adopt", "Update", "UpdateLocal", // the store
	"Remove", "RemoveAll", "Rename", "Replace", "Truncate", "Create", "OpenFile", "WriteFile", "WriteAt", // files
}

// outsideKeeper lists the functions and types that use those outside keeper.drop, and why they may.
var outsideKeeper = map[string]string{
	"raftlog.cachedLogs":      "a layer below keptLogs",
	"raftlog.watchedLogs":     "a layer below keptLogs",
	"raftlog.walLogs":         "a layer below keptLogs",
	"raftlog.checkedLogs":     "a layer below keptLogs",
	"raftlog.Anchors.move":    "the body of keeper.emptyLog",
	"raftlog.openAnchors":     "it finishes a move that the keeper has allowed",
	"raftlog.addLogChecksums": "it replaces a file by a complete copy",

	"raftlog.keptLogs.StoreLog":       "it calls keptLogs.StoreLogs",
	"raftlog.Disk.Purge":              "it calls keptLogs.DeleteRange",
	"raftlog.Homes.MakeHome":          "the directory is new",
	"raftlog.Homes.AdoptLegacy":       "it renames a directory, which stays in use",
	"raftlog.Homes.convertLegacy":     "it writes a marker",
	"raftlog.Homes.LoseVotes":         "it writes a marker",
	"raftlog.Homes.keepLegacyEntries": "it adds entries",
	"apply.State.KeepTail":            "it adds entries",
	"raftpath.saveGroup":              "it stores no entry",

	"dumps.Set":               "a snapshot is a copy of final state",
	"dumps.WriteStream":       "a snapshot is a copy of final state",
	"catchup.Fetch.download":  "a snapshot is a copy of final state",
	"raftlog.removeSnapshots": "Raft's snapshots of data format 2 hold only a position",
}

// unkept lists the destructive names that a function uses outside the arguments of keeper.drop.
func unkept(f *ast.FuncDecl) (uses []string) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			return !slices.Contains([]string{"k.drop", "s.k.drop", "k.leaveHome"}, types.ExprString(n.Fun))
		case *ast.SelectorExpr:
			inMemory := slices.Contains([]string{"slices", "strings", "bytes", "crc32"}, types.ExprString(n.X))
			if slices.Contains(destructive, n.Sel.Name) && !inMemory {
				uses = append(uses, types.ExprString(n))
			}
		}
		return true
	})
	return uses
}

// namesOf returns the type of a function's receiver, if it has one, and its full name.
func namesOf(f *ast.FuncDecl) (receiver, name string) {
	if f.Recv == nil {
		return "", f.Name.Name
	}
	receiver = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
	return receiver, receiver + "." + f.Name.Name
}

// sourceFiles lists the code of this package and of all packages below it.
func sourceFiles() (paths []string, err error) {
	err = filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			paths = append(paths, path)
		}
		return err
	})
	return paths, err
}

func TestOnlyTheKeeperDeletesEntries(t *testing.T) {
	t.Parallel()
	paths, err := sourceFiles()
	noError(t, err)
	needed := map[string]bool{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		noError(t, err)
		for _, declared := range file.Decls {
			f, ok := declared.(*ast.FuncDecl)
			if !ok || len(unkept(f)) == 0 {
				continue
			}
			receiver, name := namesOf(f)
			receiver, name = file.Name.Name+"."+receiver, file.Name.Name+"."+name
			needed[receiver], needed[name] = true, true
			if outsideKeeper[receiver] == "" && outsideKeeper[name] == "" {
				t.Errorf("%s: %s uses %v. If that can delete an entry, do it through Keeper.drop in package raftlog; "+
					"otherwise list the function in outsideKeeper", path, name, unkept(f))
			}
		}
	}
	for name := range outsideKeeper {
		if !needed[name] {
			t.Errorf("%s needs no exception", name)
		}
	}
}

func TestADeletionBesideTheKeeperIsFound(t *testing.T) {
	t.Parallel()
	const source = `package p
		func f() {
			k.drop(ctx, last, func() error { return os.Remove(kept) })
			list = slices.Delete(list, 0, 1)
			cut := d.bolt.DeleteRange
		}`
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	noError(t, err)
	if got := unkept(file.Decls[0].(*ast.FuncDecl)); !slices.Equal(got, []string{"d.bolt.DeleteRange"}) {
		t.Errorf("found %v", got)
	}
}
