package loss

// A copy loses the work that it overwrites, so its sources are compared with its targets.

import (
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// ofCopy finds the files that a source has with other content, or that rsync deletes because no source has them.
func (e examiner) ofCopy(dir string, p agentcall.Part) (found survey) {
	command := agentcall.About(p).Command
	deletes := command.Does&effects.Destroy != 0
	for _, a := range arrivalsOf(p, dir) {
		e.programs = e.programs || slices.ContainsFunc(a.sources, places.IsDir)
		if command.Copy.Spares {
			continue
		}
		e.edit("", a.to)
		if a.unknown && places.IsDir(a.to) {
			found.unnamed = found.unnamed || len(e.stock.survey(e.ctx, target{paths: []string{a.to}}).lost) > 0
		}
		found.add(e.stock.survey(e.ctx, target{paths: []string{a.to}, only: func(file string) bool {
			kept, old := false, e.stock.content(file)
			for _, from := range a.sources {
				if from += file[len(a.to):]; from == file || old != "" && e.stock.content(from) == old {
					kept = true
				} else if exists(from) {
					return true
				}
			}
			return !kept && (file == a.to || deletes)
		}}))
	}
	return found
}

// arrival is a file or a directory that a copy writes, with the sources that land there.
type arrival struct {
	to      string
	sources []string
	unknown bool // a source is remote, unknown or made by an earlier part, so it may have files of any name
}

func arrivalsOf(p agentcall.Part, dir string) (arrivals []*arrival) {
	about := agentcall.About(p)
	at := map[string]*arrival{}
	for _, landing := range about.Command.Copy.Landings {
		if into, ok := landsIn(landing); ok && mayMeanContent(p, landing.From) {
			arrivals = append(arrivals, &arrival{to: protect.Resolve(dir, into+"/.")[0], unknown: true})
		}
		to := protect.Resolve(dir, landing.To)[0]
		if at[to] == nil {
			at[to] = &arrival{to: to}
			arrivals = append(arrivals, at[to])
		}
		// A part has several directories after a cd that may fail.
		hasSource := func(dir string) bool { return exists(protect.Resolve(dir, landing.From)[0]) }
		at[to].unknown = at[to].unknown || !slices.ContainsFunc(about.Dirs, hasSource)
		at[to].sources = append(at[to].sources, protect.Resolve(dir, landing.From)[0])
	}
	return arrivals
}

// landsIn returns the directory in which a source lands under its own name, if it does.
func landsIn(landing effects.Landing) (dir string, ok bool) {
	return strings.CutSuffix(landing.To, "/"+path.Base(landing.From))
}

// mayMeanContent reports whether an unknown source may become a word such as new/., which copies the content of a
// directory without its name. For rsync, a final slash means the same.
func mayMeanContent(p agentcall.Part, source string) bool {
	return slices.ContainsFunc(agentcall.Patterns(p, source), func(value agentcall.Pattern) bool {
		text := string(value)
		return strings.HasSuffix(text, "/.") || path.Base(p.Words[0]) == "rsync" && strings.HasSuffix(text, "/")
	})
}

// unknownLandings spells where unknown sources land in a directory. The last slash in the text of such a word says
// nothing about its last name, as $(ls new/*.js) shows, so that name is taken from what the word may become.
func unknownLandings(p agentcall.Part) (names []string) {
	copied := agentcall.About(p).Command.Copy
	for _, landing := range copied.Landings {
		dir, into := landsIn(landing)
		if into && !copied.Spares && agentcall.Patterns(p, landing.From) != nil {
			names = append(names, dir+`/$(basename "`+landing.From+`")`)
		}
	}
	return names
}
