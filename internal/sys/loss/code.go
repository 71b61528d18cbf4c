package loss

// Code is not parsed. Only the usual calls of Python, Node.js and Ruby with a literal name are found.

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const quotedName = `\s*['"]([^'"\n]+)['"]\s*`

// Each has the file's name in one of its groups.
var (
	writesFile = lazyregexp.New(`\bopen\(` + quotedName + `,\s*(?:(?:[^()\n]*,\s*)?mode\s*=\s*)?['"]w|` +
		`\b(?:writeFile(?:Sync)?|File\.write|to_csv)\(` + quotedName + `[,)]|\bcreateWriteStream\(` + quotedName + `\)|` +
		`\bPath\(` + quotedName + `\)\.(?:write_|open\((?:mode=)?['"]w)|` +
		`\b(?:shutil\.(?:copy(?:2|file)?|move)|os\.(?:replace|rename)|(?:copyFile|rename|cp)Sync|copyFile)` +
		`\([^,()\n]+,` + quotedName + `[,)]`)
	// unlinksPath is the one call that deletes and that agentcall does not give the effect destroy.
	unlinksPath = lazyregexp.New(`\bPath\(` + quotedName + `\)\.unlink\(`)
)

// ofCode takes code that names a file before or within a write to read it first, and so to edit it.
func (e examiner) ofCode(dir string, p agentcall.Part) (found survey) {
	about := agentcall.About(p)
	code := e.texts[about.Program]
	if agentcall.Interpreter(p.Words[0]) {
		code = strings.Join(p.Words, " ") + about.Input
	}
	for _, match := range writesFile.FindAllStringSubmatch(code, maxListed) {
		name := strings.Join(match[1:], "")
		upToWrite := code[:endOfCall(code, strings.Index(code, match[0]))]
		mentions := strings.Count(upToWrite, `'`+name+`'`) + strings.Count(upToWrite, `"`+name+`"`)
		if file := protect.Resolve(dir, name)[0]; mentions <= 1 {
			found.add(e.replace("", file))
		} else {
			e.edit("", file)
		}
	}
	for _, match := range unlinksPath.FindAllStringSubmatch(code, maxListed) {
		found.add(e.stock.survey(e.ctx, target{paths: []string{entryAt(dir, match[1])}}))
	}
	return found
}

// endOfCall finds where the call at an index ends, with the methods that are called on its result.
func endOfCall(code string, start int) int {
	depth := 0
	for i := start; i < len(code); i++ {
		switch code[i] {
		case '(':
			depth++
		case ')':
			if depth--; depth <= 0 && !strings.HasPrefix(code[i+1:], ".") {
				return i
			}
		}
	}
	return len(code)
}
