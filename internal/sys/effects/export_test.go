package effects

// Examples has the words of all the examples.
func Examples() (commands [][]string) {
	for _, table := range examples {
		for _, line := range lines(table) {
			commands = append(commands, commandOf(line).Words)
		}
	}
	return commands
}
