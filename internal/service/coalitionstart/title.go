package coalitionstart

// titleOf is the beginning of a goal.
func titleOf(goal string) string {
	letters := []rune(goal)
	return string(letters[:min(len(letters), MaxTitle)])
}
