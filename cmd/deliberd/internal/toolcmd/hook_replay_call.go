package toolcmd

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/transcript"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// Git cannot say what a recorded call would have changed, because the repository has moved on. A replay estimates the
// target of a push from the transcript alone. No real call is judged in this way.

var (
	// usuallyShared matches the usual names of default branches and tags, and patterns.
	usuallyShared = lazyregexp.New(`^(main|master|trunk|tag|HEAD)?$|(^|[/@]|\bv)\d+\.\d|^v\d|^refs/|\*`)
	// plainOption matches the options of git push that neither take a further word nor add refs.
	plainOption = lazyregexp.New(`^(-[ufqvd]+|--(set-upstream|force.*|quiet|verbose|delete|no-verify|porcelain))$`)
)

// recordedCall is a transcript's call as the hook would have got it. It refuses the input that the hook refuses.
func recordedCall(c transcript.Call, p *policy.Policy) (agentcall.Call, error) {
	var input bytes.Buffer
	encoder := json.NewEncoder(&input)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(c.Payload) // it was read as JSON
	if _, err := agentcall.ParsePayload(input.Bytes()); err != nil {
		return agentcall.Call{Tool: c.Payload.Tool}, err
	}
	call := c.Payload.Call(string(c.Agent), c.Project)
	agentcall.SetRecorded(&call)
	for i, part := range call.Parts {
		switch command := agentcall.About(part).Command; strings.Join(command.Action, " ") {
		case "git checkout", "git switch":
			c.Branch = ""
		case "git push":
			if p.Git != nil && !part.Opaque && pushesOwnBranches(command.Rest, c.Branch, p.Git) {
				agentcall.SetDoes(&call.Parts[i], agentcall.Does(part)&^effects.Shared)
			}
		}
	}
	return call, nil
}

// pushesOwnBranches reports whether the arguments of git push seem to name no shared ref. current may be empty.
func pushesOwnBranches(arguments []string, current string, git *policy.Git) bool {
	if len(arguments) > 1 && arguments[0] == "-C" {
		arguments, current = arguments[2:], ""
	}
	operands := slices.DeleteFunc(slices.Clone(arguments), plainOption.MatchString)
	if slices.ContainsFunc(operands, func(word string) bool { return strings.HasPrefix(word, "-") }) {
		return false
	}
	refspecs := []string{"HEAD"}
	if len(operands) > 1 {
		refspecs = operands[1:]
	}
	return !slices.ContainsFunc(refspecs, func(refspec string) bool {
		name := strings.TrimPrefix(strings.TrimPrefix(refspec[strings.IndexByte(refspec, ':')+1:], "+"), "refs/heads/")
		if name == "HEAD" || name == "@" {
			name = current
		}
		return usuallyShared.MatchString(name) || git.Shares("refs/heads/"+name)
	})
}
