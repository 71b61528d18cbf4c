// Package forge says which requests to GitHub, GitLab, Gitea, Bitbucket or Azure DevOps may move a ref. Git takes no
// part in such a request, so it cannot be asked, and the ref counts as unknown.
package forge

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The pieces of an endpoint. Variables may stand for the repository or the resource.
const (
	repository = `(^|/)(repos|repositories|projects)/[^/]+(/[^/]+)?`
	request    = `(pulls|merge_requests|pull-?requests)/[^/]+`
	variable   = "[$`][^/]*"
	resource   = `(git/refs|refs|merges|merge-upstream|contents|diffpatch|branches|tags|src|pushes)(/.*)?|releases|` +
		`repository/(files/.*|submodules/.*|commits(/[^/]+/(cherry_pick|revert))?)|merge_trains/.*`
)

var (
	movingEndpoint = lazyregexp.New(`(?i)(` + strings.Join([]string{
		`(` + repository + `|` + variable + `)/(` + resource + `)`,
		request + `/(merge[\w-]*|rebase|update|update-branch)`,
		`_apis/git/.*/` + request,                     // Azure DevOps merges by a change of the status
		`(^|/)repos/[^/$]+/[^/]+(/` + variable + `)?`, // the repository itself, with its default branch
	}, "|") + `)$`)
	movingMutation = lazyregexp.New(`\b(merge(PullRequest|Branch|RequestAccept)|enablePullRequestAutoMerge|` +
		`enqueuePullRequest|updatePullRequestBranch|(create|update|delete)Refs?|createCommitOnBranch|` +
		`(commit|tag|release)Create|(branch|tag)Delete|createBranch)\s*\(`)
	spelledOut   = lazyregexp.New(`\{\s*\w`)
	onlyVariable = lazyregexp.New(`^/?` + variable + `$`)
	forgeAddress = lazyregexp.New(`(?i)github|gitlab|gitea|forgejo|codeberg|bitbucket|/api/v[34]/|/repos/|/_apis/git/|/` +
		request)
)

// EndpointMoves reports whether a request that writes to an endpoint of a forge's REST API may move a ref.
func EndpointMoves(endpoint string) bool {
	endpoint = pathOf(endpoint)
	return movingEndpoint.MatchString(endpoint) || onlyVariable.MatchString(endpoint)
}

// MutationMoves reports whether a GraphQL document may move a ref. One that is in a file or a variable may.
func MutationMoves(document string) bool {
	return movingMutation.MatchString(document) || !spelledOut.MatchString(strings.ReplaceAll(document, "${", "$"))
}

// RequestMoves reports whether a command that writes to any address may move a ref. Its arguments or its input have
// the body.
func RequestMoves(address string, arguments []string, input string) bool {
	known := forgeAddress.MatchString(address)
	if !strings.HasSuffix(pathOf(address), "/graphql") {
		return known && EndpointMoves(address)
	}
	body := strings.ReplaceAll(strings.Join(arguments, " ")+" "+input, `\n`, " ")
	return movingMutation.MatchString(body) || known && MutationMoves(body)
}

// AsGH returns the command of gh that does what a command of another forge client does, or else nil.
func AsGH(program string, arguments []string) []string {
	switch {
	case len(arguments) == 0:
	case program == "tea" && slices.Index(arguments, "m") == 1:
		return []string{"gh", "pr", "merge"}
	case program == "tea" && strings.HasPrefix(arguments[0], "pull"):
		return append([]string{"gh", "pr"}, arguments[1:]...)
	case program == "hub" && arguments[0] == "push":
		return []string{"gh", "repo", "sync"}
	case program == "hub", program == "tea":
		return append([]string{"gh"}, arguments...)
	}
	return nil
}

func pathOf(address string) string {
	address, _, _ = strings.Cut(strings.NewReplacer(`"`, "", "'", "").Replace(address), "?")
	return strings.TrimRight(address, "/")
}

var (
	// These match the words of a tool's name, with a merge request or a pull request as pr.
	requestWords = lazyregexp.New(`\b((merge|pull) ?requests?|mr)\b`)
	aboutGit     = lazyregexp.New(`\b(git|github|gh|gitlab|gitea|forgejo|bitbucket|repo|repository|pr|branch|remote|push files)\b`)
	pushing      = lazyregexp.New(`\bpush\b|\b(merge|automerge|accept|complete|rebase) pr\b|` +
		`\bpr (auto )?(merge|automerge|accept|complete|rebase|branch)\b`)
	atForge  = lazyregexp.New(`\b(git ?hub|gh|git ?lab|gitea|forgejo|bitbucket|owner|project id)\b`)
	changing = lazyregexp.New(`\b(merge|sync fork|(create|update|delete|write|commit) (files?|refs?|tag)|` +
		`create (commit|release)$|(update|delete|rename) (branch|repo|repository)$)\b`)
)

// ToolMoves reports whether an MCP tool that does more than read may move a remote's ref. A server can have any name,
// so the names of the arguments count too. words splits a name into lower-case words.
func ToolMoves(server, tool string, arguments map[string]any, words func(string) []string) bool {
	phrase := func(name string) string { return requestWords.ReplaceAllString(strings.Join(words(name), " "), "pr") }
	actions, context := []string{phrase(tool)}, []string{phrase(server), phrase(tool)}
	for key, value := range arguments {
		context = append(context, phrase(key))
		if verb, ok := value.(string); ok && slices.Contains([]string{"method", "action", "operation"}, key) {
			actions = append(actions, phrase(verb+" "+tool), phrase(tool+" "+verb))
		} else if strings.HasSuffix(phrase(tool), " pr") && asksToMerge(phrase(key), value) {
			actions = append(actions, phrase(tool+" merge"))
		}
	}
	pushes := func(action string) bool { return pushing.MatchString(action) && !strings.Contains(action, "stash") }
	return slices.ContainsFunc(context, aboutGit.MatchString) && (slices.ContainsFunc(actions, pushes) ||
		slices.ContainsFunc(context, atForge.MatchString) && slices.ContainsFunc(actions, changing.MatchString))
}

// asksToMerge reports whether an argument makes a tool merge the pull request that it opens or updates.
func asksToMerge(name string, value any) bool {
	text, _ := value.(string)
	automatic := name == "auto merge" || name == "auto complete"
	return automatic && (value == true || text == "true") || name == "status" && strings.EqualFold(text, "completed")
}

// committing matches the tools whose argument branch is their target. To a merge, it could be the source.
var committing = lazyregexp.New(`^mcp:.*[:_](push|create|update|delete)_files?$`)

// CommitTarget returns the repository and the branch to which an MCP tool commits files. Both are empty if the
// arguments could name another target.
func CommitTarget(tool string, arguments map[string]any) (repository, branch string) {
	for name := range arguments {
		if !slices.Contains([]string{"owner", "repo", "branch", "message", "files", "path", "content", "sha"}, name) {
			return "", ""
		}
	}
	owner, _ := arguments["owner"].(string)
	repo, _ := arguments["repo"].(string)
	branch, _ = arguments["branch"].(string)
	prefixed := strings.HasPrefix(branch, "refs/") || strings.HasPrefix(branch, "heads/")
	if owner == "" || repo == "" || prefixed || !committing.MatchString(tool) {
		return "", ""
	}
	return owner + "/" + repo, branch
}
