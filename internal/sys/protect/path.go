package protect

import (
	"encoding/hex"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const (
	maxPath    = 4096 // bytes that the operating system accepts
	maxLinks   = 255
	maxQuoting = 3 // levels, as in ssh host "sh -c 'cat ...'"
)

// quoted matches a text in quotes, or an escaped character.
const quoted = `"(?:[^"\\]|\\.)*"|'[^']*'|\\.`

var (
	homePrefix = lazyregexp.New(`^(~[^/\\]*|\$HOME|\$\{HOME\}|%USERPROFILE%)([/\\]|$)`)
	uri        = lazyregexp.New(`^[A-Za-z][A-Za-z0-9+.-]+:(//[^/]*)?([^?#]*)`)
	quoting    = lazyregexp.New(quoted)
	shellWord  = lazyregexp.New(`(?:` + quoted + "|[^\\s\"'`=,;|&<>()\\\\])+")
	ownName    = lazyregexp.New(`^/dev/(stdin|stdout|stderr|fd/[012])$|^/proc/[0-9]+/environ$`)
	word       = lazyregexp.New("[^\\s\"'`=,;|&<>()]*[/\\\\][^\\s\"'`=,;|&<>()]*")
)

// urlParser does to a URI what a WHATWG parser, such as that of Node.js, does first.
var urlParser = strings.NewReplacer("\t", "", "\r", "", "\n", "", `\`, "/")

// Home replaces a leading ~ or $HOME with the user's home directory.
func Home(path string) string {
	m := homePrefix.FindStringSubmatch(path)
	if m == nil {
		return path
	}
	home, err := os.UserHomeDir()
	if err != nil { // some MCP clients start servers without an environment
		me, err := user.Current()
		if err != nil {
			return path
		}
		home = me.HomeDir
	}
	return home + path[len(m[1]):]
}

// Resolve lists the files, without links, that a tool can take a path for in a directory. The first
// is the one that the operating system takes. Others differ where a tool trims the path, expands ~,
// decodes it as a URL, or resolves ".." before links.
func Resolve(dir, path string) (files []string) {
	plain := Home(strings.TrimSpace(path))
	spellings := []string{path, plain, unescape(plain)}
	if strings.HasPrefix(plain, "file:") {
		spellings = append(spellings, uriPaths(plain)...)
	}
	for _, spelling := range slices.Compact(spellings) {
		if !filepath.IsAbs(spelling) {
			spelling = dir + string(filepath.Separator) + spelling
		}
		for _, text := range slices.Compact([]string{spelling, filepath.Clean(spelling)}) {
			visited, end, exists := follow("", text)
			if slices.Contains(visited, "/proc") {
				end = inProc(text)
			} else if !exists && strings.Contains(text, "..") { // it may lead back into what exists
				end = realPath(end)
			}
			if !slices.Contains(files, end) {
				files = append(files, end)
			}
		}
	}
	return files
}

// inProc names a file whose path leads through /proc, where links differ from process to process.
func inProc(path string) string {
	if ownName.MatchString(path) {
		return path
	}
	if filepath.Base(path) == "environ" {
		return "/proc/self/environ"
	}
	return "/proc"
}

// readings lists the paths that a server could take a string for.
func readings(text string) []string {
	all := []string{text}
	also := func(read func(string) []string) {
		for _, path := range all {
			all = append(all, read(path)...)
		}
		slices.Sort(all)
		all = slices.Compact(all)
	}
	if len(text) <= maxPath && !strings.Contains(text, "\n") { // a command line
		words := append(word.FindAllString(text, -1), quotedWords(text, maxQuoting)...)
		all = append(all, slices.DeleteFunc(words, func(w string) bool { return strings.Trim(w, `./\`) == "" })...)
	}
	also(func(p string) []string {
		return []string{strings.Trim(p, " \t\r\n\"'"), strings.TrimFunc(p, func(r rune) bool { return r <= ' ' })}
	})
	also(func(p string) []string { return slices.Concat(uriPaths(p), uriPaths(urlParser.Replace(p))) })
	also(func(p string) []string { return []string{Home(p)} })
	also(func(p string) []string { return []string{filepath.Clean(p)} }) // .. before links, as Node.js does
	all = slices.DeleteFunc(all, func(p string) bool { return p == "" || len(p) > maxPath })
	also(func(p string) []string { return []string{norm.NFC.String(p), norm.NFD.String(p)} })
	return all
}

// quotedWords lists the words of a command line that have a slash, and quotes or escapes, as a shell
// reads them. Each may be a command line again.
func quotedWords(line string, levels int) (words []string) {
	if levels == 0 || !strings.ContainsAny(line, `"'\`) {
		return nil
	}
	for _, text := range shellWord.FindAllString(line, -1) {
		plain := quoting.ReplaceAllStringFunc(text, func(part string) string {
			if part[0] == '\\' {
				return part[1:]
			}
			if part[0] == '\'' {
				return part[1 : len(part)-1]
			}
			return strings.ReplaceAll(part[1:len(part)-1], `\"`, `"`)
		})
		if plain != text && strings.Contains(plain, "/") {
			words = append(append(words, plain), quotedWords(plain, levels-1)...)
		}
	}
	return words
}

// uriPaths reads a URI of any scheme but HTTP, with and without its host.
func uriPaths(text string) (paths []string) {
	m := uri.FindStringSubmatch(text)
	if m == nil || strings.HasPrefix(text, "http") {
		return nil
	}
	for _, path := range []string{m[2], strings.TrimPrefix(m[1], "//") + m[2]} {
		if rest := strings.TrimPrefix(path, "/"); filepath.VolumeName(rest) != "" { // file:///C:/
			path = rest
		}
		paths = append(paths, path, unescape(path), unescape(filepath.Clean(path)))
	}
	return slices.DeleteFunc(paths, func(p string) bool { return p == "" || p == "." })
}

// unescape decodes each valid %XX. Servers keep an invalid one, or drop it with a later "..".
func unescape(path string) string {
	var out []byte
	for i := 0; i < len(path); i++ {
		if path[i] == '%' && i+2 < len(path) {
			if b, err := hex.DecodeString(path[i+1 : i+3]); err == nil {
				out, i = append(out, b...), i+2
				continue
			}
		}
		out = append(out, path[i])
	}
	return string(out)
}

// follow resolves a path from a directory without links, as the operating system does. It
// also follows a link to a missing file, which a write would create. visited lists what
// exists on the way.
func follow(at, path string) (visited []string, end string, exists bool) {
	at, todo := start(at, path)
	if len(filepath.VolumeName(at)) > len("C:") { // a look at a network share would contact its host
		return nil, filepath.Join(at, filepath.Join(todo...)), false
	}
	for links := 0; len(todo) > 0; {
		next := filepath.Join(at, todo[0])
		info, err := os.Lstat(next)
		if err != nil || links == maxLinks {
			return visited, filepath.Join(at, filepath.Join(todo...)), false
		}
		visited, todo = append(visited, next), todo[1:]
		if info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) == 0 { // the latter is a junction on Windows
			at = next
		} else if target, err := os.Readlink(next); err != nil {
			at = next
		} else {
			var first []string
			at, first = start(at, target)
			todo, links = append(first, todo...), links+1
		}
	}
	return visited, at, true
}

// start is the directory in which a path starts, and its parts from there.
func start(dir, path string) (string, []string) {
	if volume := filepath.VolumeName(path); filepath.IsAbs(path) {
		return volume + string(filepath.Separator), split(path[len(volume):])
	}
	return dir, split(path)
}

func split(path string) []string {
	return strings.FieldsFunc(filepath.ToSlash(path), func(r rune) bool { return r == '/' })
}

func realPath(path string) string {
	_, end, _ := follow("", path)
	return end
}
