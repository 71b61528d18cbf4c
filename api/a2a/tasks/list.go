package tasks

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// pageBytes is the size from which a page takes no further task.
const pageBytes = 4 << 20

type taskPage struct {
	Tasks         []*Task `json:"tasks"`
	NextPageToken string  `json:"nextPageToken"`
	PageSize      int     `json:"pageSize"`
	TotalSize     int     `json:"totalSize"`
}

func newestFirst(a, b *Task) int {
	return cmp.Or(cmp.Compare(b.Status.Timestamp, a.Status.Timestamp), cmp.Compare(b.ID, a.ID))
}

// excludes reports whether the request's filters leave a task out.
func (q *request) excludes(t *Task) bool {
	return q.ContextID != "" && t.ContextID != q.ContextID || q.Status != "" && t.Status.State != q.Status || int64(t.Status.Timestamp) < q.After.UnixMilli()
}

func (c *call) list(ctx context.Context) (any, error) {
	all, err := c.agent.List(ctx, c.who)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, c.excludes)
	slices.SortFunc(all, newestFirst)
	page, size := taskPage{Tasks: []*Task{}, PageSize: c.PageSize, TotalSize: len(all)}, 0
	if all, err = fromToken(all, c.PageToken); err != nil {
		return nil, err
	}
	for i, listed := range all {
		if i == c.PageSize || size >= pageBytes {
			page.NextPageToken = base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "%d %s", listed.Status.Timestamp, listed.ID))
			break
		}
		task, _, err := c.agent.Get(ctx, c.who, listed.ID, c.detail())
		if err != nil {
			return nil, err
		}
		if c.excludes(task) { // it has changed meanwhile
			continue
		}
		if task = task.trimmed(c.HistoryLength); !c.IncludeArtifacts {
			task.Artifacts = nil
		}
		page.Tasks = append(page.Tasks, task)
		size += len(marshal(task))
	}
	return page, nil
}

// fromToken drops the sorted tasks before the position that a page token names.
func fromToken(all []*Task, token string) ([]*Task, error) {
	if token == "" {
		return all, nil
	}
	text, bad := base64.RawURLEncoding.DecodeString(token)
	stamp, id, _ := strings.Cut(string(text), " ")
	at, err := strconv.ParseInt(stamp, 10, 64)
	if bad != nil || err != nil {
		return nil, malformed("send what nextPageToken said", "pageToken is not one of this agent's")
	}
	i, _ := slices.BinarySearchFunc(all, &Task{ID: id, Status: Status{Timestamp: Time(at)}}, newestFirst)
	return all[i:], nil
}
