package gate

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/forge"
	"github.com/deliberd/deliberd/internal/sys/pushes"
)

// examineForge makes an MCP tool's commit count as a push to its owner's branch, if the remote confirms that.
func (c *call) examineForge(ctx context.Context, a agentcall.Call) agentcall.Call {
	if len(a.Parts) != 1 || !c.movesShared(a.Parts) || agentcall.Recorded(a) {
		return a
	}
	repository, branch := forge.CommitTarget(a.Tool, a.Arguments)
	if branch != "" && pushes.OwnBranch(ctx, a.Project, repository, branch, c.book.Git.Shares) {
		a.Parts = slices.Clone(a.Parts)
		agentcall.SetDoes(&a.Parts[0], agentcall.Does(a.Parts[0])&^effects.Shared|effects.Publish)
	}
	return a
}
