package toolcall

// A command's words do not say what it will change. The hook asks git, and puts the answer among the call's
// arguments, so that approvers sign it and the proof covers it.

// ChangeArgument names the argument of a shell call or an edit that has its [Change].
const ChangeArgument = "change"

// Change is what a call will do, according to its requester. The cluster cannot check it.
type Change struct {
	// Held is the text of the parts of a shell line that the rule has held.
	Held     string   `json:"held,omitempty"`
	Pushes   []Push   `json:"pushes,omitempty"`
	Lost     []Loss   `json:"lost,omitempty"`
	MoreLost uint64   `json:"more_lost,omitempty"` // the number of further files, which are not listed
	Scripts  []Script `json:"scripts,omitempty"`
	Diffs    []Diff   `json:"diffs,omitempty"`
	// MayLoseMore says that the call may lose more than git could foresee.
	MayLoseMore bool `json:"may_lose_more,omitempty"`
}

// CodeChangeDiffers refuses an approved call that would no longer make the change that was approved.
const CodeChangeDiffers = "change_differs"

// Push is what one push does to one repository.
type Push struct {
	// Unknown says why git could not resolve the push. State is then a hash of the local refs, and the rest is empty.
	Unknown string `json:"unknown,omitempty"`
	State   string `json:"state,omitempty"`

	Remote  string   `json:"remote,omitempty"` // its name in the requester's clone
	URL     string   `json:"url"`              // without credentials
	Updates []Update `json:"updates"`          // all of them, in the order of their refs

	// Server is the principal that uses the approval, and Repository is its name for the repository.
	Server     string `json:"server,omitempty"`
	Repository string `json:"repository,omitempty"`
}

// Update moves one ref. Old is all zeros for a new ref, and New for a deletion.
type Update struct {
	Ref         string   `json:"ref"`
	Old         string   `json:"old"`
	New         string   `json:"new"`
	Forced      bool     `json:"forced,omitempty"` // New does not contain Old
	Shared      bool     `json:"shared,omitempty"`
	Commits     []Commit `json:"commits,omitempty"` // that the ref gains, the newest first
	MoreCommits uint64   `json:"more_commits,omitempty"`
	Dropped     []Commit `json:"dropped,omitempty"` // that the ref loses, as far as the requester has them
	MoreDropped uint64   `json:"more_dropped,omitempty"`
	PointsTo    []Commit `json:"points_to,omitempty"` // the one that New names, if the ref gains none
}

// Commit describes one commit of an [Update].
type Commit struct {
	ID        string   `json:"id"`
	Author    string   `json:"author,omitempty"`
	Subject   string   `json:"subject"`
	Files     []string `json:"files,omitempty"`
	MoreFiles uint64   `json:"more_files,omitempty"`
}

// Loss is a file with content that git could not restore.
type Loss struct {
	Path  string `json:"path"`
	State string `json:"state"` // untracked, ignored or modified
	Bytes uint64 `json:"bytes"`
}

// Script is a file that the call runs, and that git does not have in this form.
type Script struct {
	Path   string `json:"path"`
	SHA256 string `json:"sha256"`
	Text   string `json:"text,omitempty"`
	Cut    bool   `json:"cut,omitempty"` // the text is only its beginning
}

// Diff is what the write of a whole file changes in it.
type Diff struct {
	Path string `json:"path"`
	Text string `json:"text"` // the hunks of a unified diff
	Cut  bool   `json:"cut,omitempty"`
}
