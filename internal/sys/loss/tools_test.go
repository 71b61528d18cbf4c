package loss

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestAToolLosesWhatItsGitCommandWould(t *testing.T) {
	d := newDesk(t)
	const tracked = "destroy assumed.go src/edited.go staged.go"
	for call, want := range map[string]string{
		`git_checkout {"path":".","target":"HEAD","paths":["src"]}`: "destroy src/edited.go",
		`git_checkout {"target":"HEAD","paths":["clean.go"]}`:       "",
		`git_checkout {"target":"HEAD","force":true}`:               tracked,
		`git_checkout {"target":"topic","createBranch":true}`:       "",
		`git_restore {"path":"src/edited.go"}`:                      "destroy src/edited.go",
		`git_clean {"path":"new","force":true}`:                     "destroy new/edited.go",
		`git_clean {"force":true,"dryRun":true}`:                    "",
		`git_reset {"mode":"hard"}`:                                 tracked,
		`reset {"repo_path":".","hard":true}`:                       tracked,
		`git_reset {"repo_path":"."}`:                               "",
		`git_stash {"mode":"clear"}`:                                "destroy",
		`git_status {"path":{},"files":[[]]}`:                       "",
	} {
		name, arguments, _ := strings.Cut(call, " ")
		p := tool("mcp__git__" + name)
		if err := json.Unmarshal([]byte(arguments), &p.Input); err != nil {
			t.Fatal(err)
		}
		d.expect(p, want)
	}
}
