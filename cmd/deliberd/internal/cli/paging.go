package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

func PageFlags(cmd *cobra.Command, after *string, limit *int) {
	cmd.Flags().StringVar(after, "after", "", "continue after this cursor, printed at the end of the previous page")
	cmd.Flags().IntVar(limit, "limit", 0, "maximum number of results (default: the server's page size)")
}

func SearchFlags(cmd *cobra.Command, newest *bool, text *string) {
	cmd.Flags().BoolVar(newest, "newest", false, "list the newest first")
	cmd.Flags().StringVar(text, "text", "", "filter by words, all of which must occur, in any case")
}

// More says how to get the next page.
func More(w io.Writer, next string) {
	if next != "" {
		fmt.Fprintf(w, "more: --after %s\n", next)
	}
}
