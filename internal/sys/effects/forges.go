package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/forge"
)

var forges = []program{
	// Few short options take a value in all subcommands.
	{names: "gh glab", depth: 2, refine: describeForge, options: `-Rqtb= --repo= --title= --body= --body-file< --notes=
		--description= --message= --comment? --subject= --json= --jq= --template= --search= --label= --state= --limit=
		--web! --hostname!`, unusual: forgeUnusual, forms: []form{
		{"pr|mr|issue|run|workflow|release|repo|label|ruleset|cache|ci|project view|list|ls", Read},
		{"pr|mr|issue|run|ci diff|checks|status|watch|trace", Read},
		{"search", Read},
		{"status|version", Read},
		{"auth status", Read},
		{"pr|mr|issue|discussion create|new|edit|update|comment|note|review|approve|close|reopen|ready|lock|unlock", Publish},
		{"pr|mr|issue transfer|pin|unpin|develop|revert|revoke|rebase|update-branch", Publish},
		{"release|gist|label|repo|project|snippet create|new|edit|update|upload|close", Publish},
		{"repo|project fork|rename|archive|sync|item-*|field-*", Publish},
		{"!search|api push|submit", Publish | Shared}, // extensions
		{"pr|mr merge|accept", Merge | Publish},
		{"pr|mr|repo|stack merge|accept|rebase|update-branch|sync !--disable-auto", Shared},
		{"mr create|new --auto-merge", Shared},
		{"repo delete|rename", Shared},
		{"repo edit|update --default-branch|--defaultBranch", Shared},
		{"release create|new", Shared}, // with its tag
		{"release edit|delete --tag|--draft|--cleanup-tag|--with-tag", Shared},
		{"pr close -d|--delete-branch", Destroy},
		{"repo sync --force", Destroy},
		{"!alias|extension|config delete|delete-asset|item-delete", Destroy},
		{"workflow run|enable|disable", Deploy},
		{"run|ci|job rerun|cancel|run|retry|trigger", Deploy},
		{"variable set|update", Deploy},
		{"codespace create", Spend},
		{"auth token|login|logout|refresh|git-credential", Secrets},
		{"auth status -t|--show-token", Secrets},
		{"secret|ssh-key|gpg-key|token set|add|delete|remove|create|rotate|revoke", Secrets},
		{"repo deploy-key add|delete", Secrets},
	}},
}

const forgeUnusual = "pr merge --admin, pr review -a|--approve, repo edit|update --visibility|--default-branch, " +
	"repo|gist create|new --public"

func describeForge(c *call) {
	if wordAt(c.operands, 0) == "api" {
		describeForgeAPI(c)
		return
	}
	if c.fits("project item-list|field-list") {
		c.Does = Read
	}
	if c.fits("alias|extension|config") || c.fits("codespace ssh") {
		c.Action = nil
	}
	if c.Does&Read == 0 {
		a := parse("* -Rtbmdn= -F< --title= --body= --notes= --description= --message= --subject=", c.args)
		c.Files = slices.Concat(a.files, from(a.operands, 2))
		return
	}
	c.Files = nil
	c.refuseIf(c.name == "gh" && c.fits("mr|ci")) // these would be aliases or extensions
	c.refuseIf(c.has("-w") && !c.fits("run list") || slices.ContainsFunc(c.values("-q --jq"), jqReaches.MatchString))
	// A subcommand after an unlisted option may be that option's value.
	c.refuseIf(len(c.operands) > 1 && c.Action == nil)
	for _, word := range slices.Concat(c.operands, c.values("-R --repo")) { // another host would get the words
		hasHost := repositoryAddress.MatchString(word) || hostAndRepository.MatchString(word)
		c.refuseIf(hasHost && !among(word, "https:__github.com_* https:__gitlab.com_* git@github.com:* git@gitlab.com:*"))
	}
}

var (
	hostAndRepository = lazyregexp.New(`^[^/ ]+\.[^/ ]+/[^/ ]+/`)
	graphQuery        = lazyregexp.New(`^\s*\{|\bquery\b[^{]*\{`)
	mutation          = lazyregexp.New(`\bmutation\b`)
)

const forgeAPIOptions = `-i -XHfFqtp= --method= --header= --field= --raw-field= --jq= --template= --preview= --cache=
	--input< --paginate --slurp --include --silent`

// describeForgeAPI reads gh api, which posts if it has fields and no method.
func describeForgeAPI(c *call) {
	c.arguments = parse(forgeAPIOptions, c.args)
	c.act(1)
	c.Files = c.files
	endpoint, fields := wordAt(c.operands, 1), c.values("-f -F --field --raw-field")
	for _, field := range c.values("-F --field") {
		if _, name, found := strings.Cut(field, "=@"); found {
			c.Files = append(c.Files, name)
		}
	}
	method := strings.ToUpper(c.last("-X --method"))
	if method == "" && (len(fields) > 0 || c.has("--input")) {
		method = "POST"
	}
	c.Does = Read
	switch {
	case among(endpoint, "graphql /graphql"):
		query := c.Input
		for _, field := range fields {
			if value, found := strings.CutPrefix(field, "query="); found {
				query += " " + value
			}
		}
		if mutation.MatchString(query) || method != "" && !graphQuery.MatchString(query) {
			c.Does = Publish | ofMutation(query) | sharedIf(forge.MutationMoves(query))
		}
		c.refuseIf(c.has("--input") || len(c.Files) > 0)
	case method == "DELETE":
		c.Does = Publish | Destroy | sharedIf(forge.EndpointMoves(endpoint))
	case method != "" && !among(method, "GET HEAD"):
		if c.Does = Publish | sharedIf(forge.EndpointMoves(endpoint)); among(endpoint, "*_merge *_merges") {
			c.Does |= Merge
		}
	}
	c.refuseIf(strings.Contains(endpoint, "://") && !among(endpoint, "https:__api.github.com_*") ||
		slices.ContainsFunc(c.values("-q --jq"), jqReaches.MatchString) ||
		strings.Contains(strings.ToLower(strings.Join(c.values("-H --header"), "")), "override"))
}

func sharedIf(moves bool) Set { return map[bool]Set{true: Shared}[moves] }

var mutationVerb = lazyregexp.New(`\b(merge|delete)[A-Z]\w*\s*\(`)

func ofMutation(query string) (does Set) {
	for _, found := range mutationVerb.FindAllStringSubmatch(query, -1) {
		does |= map[string]Set{"merge": Merge, "delete": Destroy}[found[1]]
	}
	return does
}
