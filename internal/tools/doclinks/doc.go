// Package doclinks holds the tests that read the whole manual: its links, the limits that it
// states, the names of releases and the form of its commands.
package doclinks
