package flags

import (
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"
)

// PathList lets a declared string flag be repeated. Its values are joined as in PATH.
func PathList(set *pflag.FlagSet, name string) {
	f := set.Lookup(name)
	f.Value = pathList{f.Value}
}

type pathList struct{ pflag.Value }

func (pathList) Repeatable() {}

func (l pathList) Set(path string) error {
	if earlier := l.String(); earlier != "" && path != "" {
		path = earlier + string(filepath.ListSeparator) + path
	}
	return l.Value.Set(path)
}

// Overridden lists the flags that keep only one value, and to which args give different ones.
// A value of another type than pflag's lists declares with a method Repeatable that it keeps all.
func Overridden(set *pflag.FlagSet, args []string) (names []string) {
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.SetOutput(io.Discard)
	again.AddFlagSet(set)
	given := map[string]string{}
	_ = again.ParseAll(args, func(f *pflag.Flag, text string) error { // the command has parsed them before
		switch f.Value.(type) {
		case pflag.SliceValue, interface{ Repeatable() }:
			return nil
		}
		if earlier, ok := given[f.Name]; ok && earlier != text && !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
		given[f.Name] = text
		return nil
	})
	return names
}
