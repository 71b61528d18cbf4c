package loss

// An archive names the files that unpacking it replaces.

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// unpacking collects the files that one command replaces with other content.
type unpacking struct {
	examiner
	into     string
	strip    int      // leading directories of each name
	members  []string // that are asked for; none: all
	replaced []string
}

// ofArchive knows nothing of a command with other options than the usual ones.
func (e examiner) ofArchive(dir, name string, words []string) survey {
	e.programs = true
	u := &unpacking{examiner: e}
	flags := switches("extract,x gzip,z verbose,v preserve-permissions,p o,o q,q")
	flags.StringVarP(&u.into, "directory", map[string]string{"tar": "C", "unzip": "d"}[name], ".", "")
	flags.IntVar(&u.strip, "strip-components", 0, "")
	archive := flags.StringP("file", "f", "", "")
	if name == "tar" && len(words) > 0 && !strings.HasPrefix(words[0], "-") {
		words = append([]string{"-" + words[0]}, words[1:]...)
	}
	if flags.Parse(words) != nil {
		return survey{}
	}
	u.into, u.members = protect.Resolve(dir, u.into)[0], flags.Args()
	if name == "tar" && flags.Changed("extract") {
		u.readTar(protect.Resolve(dir, *archive)[0])
	} else if name == "unzip" && flags.Changed("o") && flags.NArg() > 0 {
		u.members = u.members[1:]
		u.readZip(protect.Resolve(dir, flags.Arg(0))[0])
	}
	return survey{lost: e.stock.survey(e.ctx, target{paths: u.replaced}).lost}
}

func (u *unpacking) readTar(archive string) {
	start := startOf(archive, 2)
	if start == "" {
		return
	}
	f, err := os.Open(archive)
	if err != nil {
		return
	}
	defer f.Close()
	var stream io.Reader = f
	if start == "\x1f\x8b" {
		if stream, err = gzip.NewReader(f); err != nil {
			return
		}
	}
	for r := tar.NewReader(io.LimitReader(stream, maxRead)); u.ctx.Err() == nil; {
		header, err := r.Next()
		if err != nil {
			return
		}
		u.add(header.Name, r)
	}
}

func (u *unpacking) readZip(archive string) {
	if startOf(archive, 2) != "PK" {
		return
	}
	r, err := zip.OpenReader(archive)
	if err != nil {
		return
	}
	defer r.Close()
	for _, member := range r.File[:min(len(r.File), maxEntries)] {
		if content, err := member.Open(); err == nil {
			u.add(member.Name, content)
			content.Close()
		}
	}
}

func (u *unpacking) add(name string, content io.Reader) {
	names := strings.Split(name, "/")
	file := filepath.Join(u.into, filepath.Join(names[max(0, min(u.strip, len(names))):]...))
	asked := len(u.members) == 0 || mayMatch(u.members, name) ||
		slices.ContainsFunc(u.members, func(dir string) bool { return strings.HasPrefix(name, strings.TrimSuffix(dir, "/")+"/") })
	if !asked || startOf(file, 1) == "" {
		return
	}
	old := u.stock.content(file)
	if now, _ := io.ReadAll(io.LimitReader(content, int64(len(old))+1)); old == "" || string(now) != old {
		u.replaced = append(u.replaced, file)
	}
}
