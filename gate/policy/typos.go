package policy

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// This file recognizes patterns that nothing matches. A rule with one would silently stop nothing.

// mistyped names a character that a word processor or a web page has put into a pattern.
func mistyped(text string) (why string) {
	for _, r := range text {
		switch {
		case r < unicode.MaxASCII && unicode.IsPrint(r), unicode.IsSpace(r):
		case !unicode.IsGraphic(r), unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector):
			return fmt.Sprintf("it has the invisible character %U; type it again", r)
		case unicode.Is(unicode.Dash, r):
			return fmt.Sprintf("it has the typographic dash %c; type - or --", r)
		case unicode.Is(unicode.Quotation_Mark, r), strings.ContainsRune("´′″", r):
			return fmt.Sprintf("it has the typographic quote %c; leave it out", r)
		case r == '…':
			return "it has an ellipsis; leave it out"
		case r >= '！' && r <= '～', r == '∗':
			return fmt.Sprintf("it has %c, which only looks like an ASCII character; type it again", r)
		}
	}
	return ""
}

// neverRuns says why no command has the words of an entry of [Rule.Commands]. It is empty if one may.
func neverRuns(words []string) (why string) {
	if len(words) == 0 {
		return "it names no program"
	}
	if name, _, assigns := strings.Cut(words[0], "="); assigns && !strings.ContainsAny(name, "-/*") {
		return "a variable is no word of the command; leave it out"
	}
	if words[0][0] == '^' || words[0][0] == '!' {
		return "only * and <n> are special, and not ^ or !"
	}
	for i, word := range words {
		switch plain := strings.ReplaceAll(word, "<n>", ""); {
		case i == len(words)-1 && anyArguments(words), word == "...":
			return "further words always match, so leave out its end"
		case strings.Contains(word, "`"), strings.HasPrefix(word, "#"), word == `\`:
			return "give only the command's words, without backticks, a comment or a line break"
		case strings.HasPrefix(plain, "<"), strings.HasPrefix(strings.TrimLeft(plain, "12"), ">"):
			return "a redirection is no word of the command, and only * and <n> stand for other text"
		case strings.HasSuffix(word, ",") && word[0] != '-' && (i == 0 || words[i-1][0] != '-'),
			strings.HasPrefix(word, "{") && strings.Contains(word, ","):
			return "give each command an entry of its own"
		}
	}
	return ""
}

// anyArguments reports whether a command ends in :* as Claude Code's rules do for "with any arguments". After
// the name of a script, an image or a branch, as in `npm run test:*`, that is an ordinary wildcard.
func anyArguments(words []string) bool {
	last, ends := strings.CutSuffix(words[len(words)-1], ":*")
	before := strings.Join(words[:len(words)-1], " ")
	switch {
	case !ends:
		return false
	case before == "", strings.HasPrefix(last, "-") && !strings.Contains(last, "="):
		return true
	case before == "yarn", before == "pnpm", before == "bun": // any other word is a script
		return slices.Contains([]string{"add", "install", "publish", "remove", "run", "exec", "dlx"}, last)
	case strings.HasPrefix(before, "gh ") || strings.HasPrefix(before, "aws ") || strings.HasPrefix(before, "gcloud "):
		return len(words) == 3 && !strings.Contains(last, "/") && last != "s3"
	}
	return slices.Contains([]string{
		"git", "gh", "glab", "npm", "npx", "pip", "pip3", "uv", "poetry", "cargo", "go", "gem", "twine", "dotnet", "brew",
		"apt", "apt-get", "docker", "podman", "kubectl", "helm", "terraform", "tofu", "pulumi", "aws", "gcloud", "az",
		"fly", "vercel", "netlify", "wrangler", "systemctl", "sudo", "deliberd",
		"docker compose", "git stash", "git remote",
	}, before)
}

// neverCalled says why no call of a hook has a tool that begins with mcp: or agent:. It is empty if one may.
func neverCalled(tool string) (why string) {
	if why := mistyped(tool); why != "" {
		return why
	}
	name, own := strings.CutPrefix(tool, agentcall.Agent)
	server, _ := strings.CutPrefix(tool, agentcall.MCP)
	common := []string{
		"Bash", "run_shell_command", "Read", "read_file", "Glob", "Grep", "Edit", "Write", "write_file", "apply_patch",
		"WebFetch", "WebSearch", "web_fetch",
	}
	switch {
	case strings.ContainsAny(tool, "(),|?[]{}^$\\'\"`"), own && strings.ContainsFunc(tool, unicode.IsSpace):
		return "give one name, in which only * is special"
	case strings.HasSuffix(tool, ":"), strings.Contains(tool, "::"), strings.Contains(tool, ": "):
		return "a name must follow each colon; * stands for any"
	case own && slices.Contains(common, name):
		return "the hook calls that tool shell, read, edit or fetch"
	case own && strings.HasPrefix(name, "mcp__"), !own && !strings.ContainsAny(server, ":*"):
		return "write mcp:SERVER:TOOL, or mcp:SERVER:* for all tools of a server"
	}
	return ""
}
