package effects

// Samples has the words of all the examples.
func Samples() (commands [][]string) {
	for _, table := range examples {
		for _, line := range lines(table) {
			commands = append(commands, commandOf(line).Words)
		}
	}
	return commands
}
