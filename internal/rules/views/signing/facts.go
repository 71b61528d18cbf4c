package signing

import "github.com/deliberd/deliberd/attest"

// These methods show the state to the pacemaker and the driver, and change nothing.

// View is the view that this node is in.
func (m *Machine) View() attest.View { return m.view }

// Promised is the generation below which this node signs nothing.
func (m *Machine) Promised() uint64 { return m.journal.Promised() }

// Idle reports whether the log waits for no signature, and the key for no answer that it needs to sign.
func (m *Machine) Idle() bool { return m.engine == nil || m.closed || m.engine.Idle() }

// Running reports whether the view has begun here, or this node has left it.
func (m *Machine) Running() bool { return m.engine != nil }

// Left reports whether this node has given up its log, and so signs nothing more in the view.
func (m *Machine) Left() bool { return m.left }

// EpochClosed reports whether the epoch's last entry is attested.
func (m *Machine) EpochClosed() bool { return m.closed }

// Overtaken reports whether a later generation is known to have attested something.
func (m *Machine) Overtaken() bool { return m.floor > m.view.Generation }

// Base is the head from which the view continues.
func (m *Machine) Base() attest.Head { return m.base }

// BaseAttested reports whether this view has a checkpoint.
func (m *Machine) BaseAttested() bool { return m.attested != nil && m.attested.View == m.view }

// LastHead is the head after the last entry that was applied in the view.
func (m *Machine) LastHead() attest.Head { return m.last.Head }

// Diverged counts the voters that have signed another log in the view.
func (m *Machine) Diverged() int { return m.diverged }

// SeenBy is the highest seen statement that a voter has sent; nil: none.
func (m *Machine) SeenBy(voter int) *attest.Signed { return m.peers[voter].held[0] }

// OwnSeen is the last seen statement in the journal; nil: none.
func (m *Machine) OwnSeen() *attest.Signed { return m.journal.Seen }

// Due is the size of the head that waits to be signed as seen; 0: none does.
func (m *Machine) Due() (size uint64) {
	for _, s := range m.due.Sign {
		if s.Kind == attest.Seen {
			size = s.Head.Size
		}
	}
	return size
}

// Known is the size of the highest head that is known to be certified in this view, or
// attested, and have is the size of this log as far as it is known to stay in the view.
func (m *Machine) Known() (size, have uint64) {
	size, have = m.base.Size, max(m.last.Head.Size, m.FinalHead().Size)
	if m.engine != nil {
		size = max(size, m.engine.Known())
	}
	if m.top != nil && m.top.View == m.view {
		size = max(size, m.top.Head.Size)
	}
	if m.proven != nil {
		size = max(size, m.proven.Head.Size)
	}
	return size, have
}
