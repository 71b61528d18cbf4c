package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/client"
)

// FileName is an id as the name of a file: "/" and ":" would lead elsewhere.
func FileName(id string) string {
	out := []byte(id)
	for i, b := range out {
		if b == '/' || b == ':' || i == 0 && b == '.' {
			out[i] = '_'
		}
	}
	return string(out)
}

// IdentityPath is the file of an identity: a path, or a name in the keys folder.
func (a *App) IdentityPath(name string) string {
	if strings.ContainsAny(name, `/\`) || strings.HasSuffix(name, ".json") {
		return name
	}
	return filepath.Join(a.Cfg.Keys, name+".json")
}

// Me is who acts.
func (a *App) Me() (*client.Identity, error) {
	if a.Cfg.As == "" {
		fix := Yes(a.unconfigured(), noConfiguration+", or ") + "add --as NAME (or DELIBERD_AS); `deliberd agent new NAME` makes one"
		return nil, &client.Error{Code: client.CodeNoIdentity, Message: "this command acts for somebody, and nobody is named", Fix: fix}
	}
	a.warnExposed(a.IdentityPath(a.Cfg.As))
	me, err := a.Unlock(a.IdentityPath(a.Cfg.As))
	return me, a.adviseOnMissing(err, a.IdentityPath(a.Cfg.As))
}

// PersonOrMe is the principal that --person names, by default the one that acts.
func (a *App) PersonOrMe(person string) (string, error) {
	me, err := a.Me()
	if err != nil {
		return "", err
	}
	return cmp.Or(person, me.ID), nil
}

// OperatorIdentity takes the operator's identity from the keys folder, or makes it.
func (a *App) OperatorIdentity(id string) (*client.Identity, string, error) {
	if err := os.MkdirAll(a.Cfg.Keys, 0o700); err != nil {
		return nil, "", err
	}
	path := a.IdentityPath(id)
	me, err := client.ReadIdentity(path)
	if client.CodeOf(err) == client.CodeNoIdentity {
		if me, err = client.NewIdentity(id); err == nil {
			err = me.Create(path)
		}
	}
	return me, path, err
}

// SparePath is where the spare key of an identity file is written.
func SparePath(identity string) string { return strings.TrimSuffix(identity, ".json") + ".spare.json" }

// PinIdentity remembers the cluster in an identity file that does not name one yet.
func PinIdentity(path, cluster string) error {
	id, err := client.ReadIdentity(path)
	if err != nil || id.Cluster != "" {
		return err
	}
	id.Cluster = cluster
	return id.Replace(path)
}
