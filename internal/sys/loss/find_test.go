package loss

import (
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestACommandOfFindDestroysTheWorkThatItReaches(t *testing.T) {
	testmode.E2E(t)
	for want, lines := range map[string][]string{
		"": {
			`find src -type d -exec cp clean.go {} \;`, `find . -type d | xargs -I{} cp clean.go {}`,
			`find . -name docs -exec cp clean.go {} \;`, `find . -type d -exec cp notes.md {} \;`,
			`find src -name '*.go' -type d -exec cp clean.go {} \;`, `find src -type d -exec truncate -s0 {} \;`,
			`find src \( -type d -name a -o -type d -name src \) -exec cp clean.go {} \;`,
			`find . -name app -exec cp -r new/. {} \;`, `cd src && find . -name '.*' -delete`,
			`find src -type d -name 'edited.*' -exec rm -r {} +`, `find notes.md -type d -exec rm -r {} +`,
			`find src -type d -exec install -m 644 clean.go {} \;`,
			`find ../app -maxdepth 1 -name edited.go -exec cp clean.go {} \;`, `find . -maxdepth 0 -name docs -exec cp -r new/. {} \;`,
			`find src -empty -exec cp clean.go {} \;`, `find . -name 'clean.*' -exec cp copy.go {} \;`,
		},
		"destroy src/edited.go": {
			`find src ! -type d -exec cp copy.go {} \;`, `find src -not -type d -exec truncate -s0 {} +`,
			`find src \( -type d -o -type f \) -exec cp copy.go {} \;`, `find src -type d,f -exec cp copy.go {} \;`,
			`find src \( -type f -o -type d \) -exec cp copy.go {} \;`, `find src \( -type f -o -empty \) -exec cp copy.go {} \;`,
			`find src \( -type f -o -name a \) -exec cp copy.go {} \;`,
			`find src -type f ! -empty -exec cp copy.go {} \;`, `find src -empty -o -type f -exec cp copy.go {} \;`,
			`find src -type d -exec cp new/edited.go {} \;`, `find . -name src -exec ln -sf new/edited.go {} \;`,
			`find . -name src -exec cp -r new/. {} \;`, `find src -type d | xargs -I{} cp -rT new {}`,
			`find . -name src -exec cp new/* {} \;`, `F=$(ls new/*); find . -name src -exec cp "$F" {} \;`,
			`find . -name src -execdir cp -r new/. {} \;`, `find . -name src -exec rsync -a --delete docs/ {} \;`,
			`find src -maxdepth 1 -name 'e*' -delete`, `find src/edited.go -maxdepth 0 -delete`, `find src -maxdepth 0 -exec rm -r {} +`,
			`find . -maxdepth 1 -name src -exec rm -r {} +`, `find src -maxdepth 0 -maxdepth "$(echo 1)" -name 'e*' -delete`,
			`find src -type d -exec rsync -aI new/ {}/ \;`,
			`find . -name src -type d -prune -exec rm -r {} +`, `find src -type f ! -empty -delete`,
		},
		"destroy notes.md":       {`find . -name notes.md -exec install -m 644 clean.go {} \;`},
		"destroy docs/Bücher.md": {`find link/ -name link -exec rm -rf {} +`},
		"destroy docs/Bücher.md notes.md": {
			`find . -type d -name node_modules -prune -o -name '*.md' -exec cp clean.go {} \;`,
			`find . \( -name clean.go -o -name '*.md' \) -exec truncate -s0 {} \;`,
		},
	} {
		for _, line := range lines {
			t.Run(line, func(t *testing.T) { newDesk(t).expectAndRun(line, want) })
		}
	}
}

func TestFindSelectsANestedRepositoryAndItsHistoryByName(t *testing.T) {
	d := newDesk(t)
	d.Write("app/libs/tool/main.go", "package main\n")
	d.Repository("app/libs/tool")
	for want, lines := range map[string][]string{
		"": {`find libs -type d -name other -exec rm -rf {} +`, `find libs/tool/main.go -name libs -exec rm -rf {} +`},
		"destroy libs/tool/.git": {
			`find libs -type d -name .git -exec rm -rf {} +`, `find libs -type d -name .git -print0 | xargs -0 rm -rf`,
			`find libs -name .git -exec rm -rf {} +`, `find libs -type d -name tool -exec rm -rf {} +`,
			`find libs -type f -exec truncate -s0 {} +`, `find libs -type f -exec cp clean.go {} \;`,
			`find libs -name libs -exec rm -rf {} +`, `find src libs ! -empty -name tool -exec rm -rf {} +`,
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
}

func TestALinkThatFindFollowsLeadsBelowItsGreatestDepth(t *testing.T) {
	d := newDesk(t)
	d.Write("app/a/b/draft.md", "work\n")
	d.Link("app/current", "app/a/b")
	d.expect(shell("find -L . -maxdepth 2 -name draft.md -delete"), "destroy a/b/draft.md")
}
