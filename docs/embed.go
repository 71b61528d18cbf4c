// Package docs embeds the manual, so that `deliberd help` can print it. It exists because Go can embed only the files
// below a package's directory, and is not part of the Go API.
package docs

import "embed"

// Pages holds the index, README.md, and the pages in its subdirectories.
//
//go:embed README.md */*.md
var Pages embed.FS
