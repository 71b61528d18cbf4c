package rpc

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// withFormerKinds adds the kinds that an earlier release named otherwise, under those names.
func withFormerKinds(kinds []machine.Kind) []machine.Kind {
	all := slices.Clone(kinds)
	for _, k := range kinds {
		if k.Deprecated != nil && k.Deprecated.Name != k.Name {
			all = append(all, *k.Deprecated)
		}
	}
	return all
}

// withFormerQueries is [withFormerKinds] for queries.
func withFormerQueries(queries []machine.Query) []machine.Query {
	all := slices.Clone(queries)
	for _, q := range queries {
		if q.Deprecated != nil && q.Deprecated.Name != q.Name {
			all = append(all, *q.Deprecated)
		}
	}
	return all
}

// formerOwn are the handler's own methods under the names of the first release.
func (h *Handler) formerOwn() (former []own) {
	for _, o := range h.own() {
		if slices.Contains([]string{"node.guilt", "node.peers", "node.status"}, o.name) {
			o.name, o.summary = strings.Replace(o.name, "node.", "cluster.", 1), "Use "+o.name+"."
			former = append(former, o)
		}
	}
	return former
}

// retired are the actions that only nodes of the first release send.
var retired = []own{{name: "cluster.join", run: refuseOldNode}, {name: "cluster.ready", run: refuseOldNode}, {name: "cluster.address", run: refuseOldNode}}

func refuseOldNode(_ context.Context, c call) (any, error) {
	return nil, &wireError{fromRefusal(MethodNotFound, machine.Refuse("node_too_old",
		"install the cluster's release of deliberd on that node; see `deliberd help upgrading`",
		"only nodes of the first release send %s, and they cannot be members of this cluster", c.Method))}
}

// form is the parameters and the result of a method as an earlier release had them.
type form struct {
	Params []param `json:"params"`
	Result param   `json:"result"`
}

// addDeprecated adds the deprecated form of the method that was added last, or a former name.
func (d *document) addDeprecated(m methodInfo, err error) {
	if last := &d.Methods[len(d.Methods)-1]; last.Name == m.Name {
		last.DeprecatedForm, d.err = &form{m.Params, m.Result}, errors.Join(d.err, err)
		return
	}
	m.Deprecated = true
	d.add(m, err)
}
