package views

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/pbft"
)

// A driver uses one machine, so these types and calls of package signing pass through the pacemaker unchanged.

// Package signing describes these types.
type (
	Claim   = signing.Claim
	Epoch   = signing.Epoch
	Fresh   = signing.Fresh
	Group   = signing.Group
	Journal = signing.Journal
	Log     = signing.Log
	Parcel  = signing.Parcel
	Report  = signing.Report
	Signer  = signing.Signer
	Start   = signing.Start
)

// Begun is [signing.Machine.Begun].
func (m *Machine) Begun(view attest.View) { m.signer.Begun(view) }

// Applied is [signing.Machine.Applied].
func (m *Machine) Applied(entry attest.Entry) { m.signer.Applied(entry) }

// Revoked is [signing.Machine.Revoked].
func (m *Machine) Revoked() { m.signer.Revoked() }

// Proven is [signing.Machine.Proven].
func (m *Machine) Proven(c *attest.Certificate) { m.signer.Proven(c) }

// Advance is [signing.Machine.Advance].
func (m *Machine) Advance() { m.signer.Advance() }

// Dump is [signing.Machine.Dump].
func (m *Machine) Dump(head attest.Head, state pbft.Digest) { m.signer.Dump(head, state) }

// Inquire is [signing.Machine.Inquire].
func (m *Machine) Inquire() uint64 { return m.signer.Inquire() }

// Known is [signing.Machine.Known].
func (m *Machine) Known() (size, have uint64) { return m.signer.Known() }

// Idle is [signing.Machine.Idle].
func (m *Machine) Idle() bool { return m.signer.Idle() }

// View is [signing.Machine.View].
func (m *Machine) View() attest.View { return m.signer.View() }

// Promised is [signing.Machine.Promised].
func (m *Machine) Promised() uint64 { return m.signer.Promised() }
