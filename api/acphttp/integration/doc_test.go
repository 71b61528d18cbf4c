// Package integration tests package acphttp on running nodes. Beside that package's own tests,
// these would make go test compile the whole node again.
package integration
