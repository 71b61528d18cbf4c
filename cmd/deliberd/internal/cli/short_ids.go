package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// IDKind completes one kind of ID. It asks the cluster only about what may be a short one.
type IDKind func(l IDLookup, text string) (string, error)

// IDLookup is a command line whose IDs are being completed, from left to right.
type IDLookup struct {
	*App
	Cmd   *cobra.Command
	Given []string
}

// completeIDs replaces the short IDs in a command's arguments and flags.
func (a *App) completeIDs(cmd *cobra.Command, given []string, ids map[string]map[string]IDKind) (err error) {
	top := cmd
	for top.HasParent() && top.Parent().HasParent() {
		top = top.Parent()
	}
	kinds, l := ids[top.Name()], IDLookup{a, cmd, given}
	complete := func(name string, text *string) {
		if kind := kinds[name]; kind != nil && err == nil {
			*text, err = kind(l, *text)
		}
	}
	for i, name := range argumentNames(cmd, len(given)) {
		complete(name, &given[i])
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if list, ok := f.Value.(pflag.SliceValue); ok && kinds["--"+f.Name] != nil {
			items := list.GetSlice()
			for i := range items {
				complete("--"+f.Name, &items[i])
			}
			_ = list.Replace(items) // strings take any value
		} else if text := f.Value.String(); kinds["--"+f.Name] != nil {
			complete("--"+f.Name, &text)
			_ = f.Value.Set(text)
		}
	})
	return err
}

// IDBefore is a kind of ID with which a longer value begins.
func IDBefore(separator string, kind IDKind) IDKind {
	return func(l IDLookup, text string) (string, error) {
		short, _, _ := strings.Cut(text, separator)
		id, err := kind(l, short)
		return id + text[len(short):], err
	}
}

// IDAmong is a kind whose IDs list finds. isShort tells what is worth looking for.
func IDAmong(isShort func(string) bool, list func(l IDLookup, part string) ([]string, error)) IDKind {
	return func(l IDLookup, text string) (string, error) {
		if !isShort(text) {
			return text, nil
		}
		ids, err := list(l, shortid.Bare(text))
		if err != nil {
			return "", err
		}
		return shortid.Complete(text, ids)
	}
}

func ShapedLike(pattern string) func(string) bool {
	re := lazyregexp.New(pattern)
	return func(text string) bool { return re.MatchString(shortid.Bare(text)) }
}

// QueryFor runs a query as the command's identity.
func QueryFor[P, R any](l IDLookup, query machine.QueryOf[P, R], params P) (result R, err error) {
	options := Stale(l.Cmd)
	err = l.Call(l.Cmd, func(ctx context.Context, c *client.Client) error {
		result, err = client.Query(ctx, c, query, params, options...)
		return l.OrStale(l.Cmd, err)
	})
	return result, err
}

func IDsOf[T any](items []T, id func(T) string) (ids []string) {
	for _, item := range items {
		ids = append(ids, id(item))
	}
	return ids
}
