package loss

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/runfiles"
)

const (
	maxTime   = 10 * time.Second // for all questions about one call
	maxListed = 50               // lost files
)

// Privacy says what no request may quote.
type Privacy struct {
	Hidden func(file string) bool   // its content is never shown
	Mask   func(text string) string // takes the secrets out of any other content
}

// Findings is what the files say about one call. It is not safe for concurrent use.
type Findings struct {
	call    agentcall.Call
	stock   *stock
	privacy Privacy

	lost     map[string]toolcall.Loss // by file
	isWork   map[string]bool          // by each file that has matched an unknown name
	compared int                      // names, with the patterns of such names
	versions versions
	scripts  []toolcall.Script
	texts    map[string]string // of those scripts, by file
	writes   []write
	newDirs  []string                         // that earlier parts make
	staging  []func(context.Context) []string // each lists the work of others that a part may stage
	stashes  []func() survey                  // each lists the work that a part has put into a stash
	patched  *survey                          // what the call's patch loses
	programs bool                             // a part may write files that it does not name
	// unsettled says that an earlier part may move content around, so that today's files do not clear a later one.
	unsettled bool
	headMoves bool // an earlier part may lead to another commit
	refsMove  bool // an earlier part may change which commits the refs have
	adds      bool // an earlier part may put untracked files into the index, with which git then discards them

	indexWriters  int  // the parts of the whole call that may write to the index
	stashDropped  bool // an earlier part has applied and dropped a stash
	followsChange bool // an earlier command does more than read
	mayLoseMore   bool // a part may lose what today's files do not show
}

func newFindings(call agentcall.Call, s *stock, privacy Privacy) *Findings {
	return &Findings{
		call: call, stock: s, privacy: privacy, texts: map[string]string{}, lost: map[string]toolcall.Loss{}, versions: versions{},
		isWork: map[string]bool{},
	}
}

// Examine returns a copy of a call with the effects that its files show.
func Examine(ctx context.Context, call agentcall.Call, run *runfiles.Ledger, privacy Privacy) (agentcall.Call, *Findings) {
	f := newFindings(call, newStock(places.Of(call.Project), run), privacy)
	mayChange := func(p agentcall.Part) bool { return agentcall.Does(p)&(effects.Read|effects.Plan) == 0 }
	if !slices.ContainsFunc(call.Parts, mayChange) {
		return call, f
	}
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	counter := indexCounter{examiner{ctx, newFindings(call, f.stock, privacy)}}
	agentcall.Examined(call, counter)
	f.indexWriters = counter.indexWriters
	call = agentcall.Examined(call, examiner{ctx, f})
	for file := range f.lost {
		f.versions.noteFile(ctx, file)
	}
	return call, f
}

// examiner answers the parser during [Examine].
type examiner struct {
	ctx context.Context
	*Findings
}

func (e examiner) Does(parts []agentcall.Part, dir string) (effects.Set, bool) {
	p := parts[len(parts)-1]
	about := agentcall.About(p)
	does, settled := about.Command.Does, !e.unsettled
	e.stock.indexChanges = e.anotherWritesIndex(p)
	var found survey
	switch {
	case about.Kind == agentcall.Edit:
		found = e.ofRedirection(p)
	case does&effects.Read != 0, about.Wrapper:
	case about.Named, e.call.Tool == agentcall.Edit:
		if e.discardsAsGit() {
			return does | effects.Destroy, len(e.lost) > 0
		}
		found = e.ofTool(p, dir)
	case len(p.Words) > 0 && e.call.Tool != agentcall.Fetch:
		found = e.ofCommand(parts)
		found.complete, e.followsChange = found.complete && settled, true
		e.mayLoseMore = e.mayLoseMore || does&effects.Destroy != 0 && !found.complete
		does |= e.ofStatements(p) | beyondFiles(p)
	}
	maps.Copy(e.lost, found.lost)
	if len(found.lost) > 0 || found.unnamed {
		e.mayLoseMore = e.mayLoseMore || !settled || found.unnamed
		return does | effects.Destroy, true
	} else if found.complete {
		does &^= effects.Destroy
	}
	return does, does&effects.Destroy != 0 && !settled
}

// Describe adds the lost files and the scripts to a change.
func (f *Findings) Describe(change *toolcall.Change) {
	files := slices.Sorted(maps.Keys(f.lost))
	listed := files[:min(len(files), maxListed)]
	for _, file := range listed {
		loss := f.lost[file]
		loss.Path = f.name(file)
		change.Lost = append(change.Lost, loss)
	}
	change.MoreLost, change.Scripts = uint64(len(files)-len(listed)), f.scripts
	change.MayLoseMore = f.mayLoseMore && len(files) > 0
}

// Same compares two examinations of a call, also in what a request leaves out. Both may be nil.
func (f *Findings) Same(other *Findings) bool {
	return f == other ||
		maps.Equal(f.lost, other.lost) && maps.Equal(f.versions, other.versions) && maps.Equal(f.texts, other.texts)
}

// name is a file's path as approvers see it.
func (f *Findings) name(file string) string {
	if inner, err := filepath.Rel(f.call.Project, file); err == nil && filepath.IsLocal(inner) {
		file = inner
	}
	return toolcall.Cut(strings.ToValidUTF8(filepath.ToSlash(file), "?"), 512)
}

// secret also goes by the effects of the parts that name a file, since a link called .env is as secret as such a file.
func (f *Findings) secret(file string) bool {
	return f.stock.place.Secret(file) || f.privacy.Hidden(file) || slices.ContainsFunc(f.call.Parts, func(p agentcall.Part) bool {
		return agentcall.Does(p)&effects.Secrets != 0 && slices.Contains(p.Paths, file)
	})
}
