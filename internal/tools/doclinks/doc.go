// Package doclinks holds the tests of the links between the repository's Markdown files.
package doclinks
