package bftpath

import "github.com/deliberd/deliberd/internal/rules/views"

// What a [KeyJournal] holds. docs/internals/finality.md defines the statements.
type (
	// Journaled is what an attestation key has signed and must remember.
	Journaled = views.Journal
	// Report is a voter's promise to leave a view, with its highest certificate.
	Report = views.Report
	// Start begins a view from the reports of a quorum.
	Start = views.Start
	// Claim names a certificate by its rank and head.
	Claim = views.Claim
)
