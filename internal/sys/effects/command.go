package effects

// Command is one simple command, after the shell has expanded its words.
type Command struct {
	Words []string // at least one; a word that is only known when it runs is spelled as in the line
	Input string   // its here-document, if it has one
	Piped bool     // it reads another command's output
	// Disposable reports whether deleting the file that a word names loses no work. It may be nil.
	Disposable func(word string) bool
	// Exists reports whether a word names a file, and so is no branch. After a final slash, it must be a directory. It may be nil.
	Exists func(word string) bool
}

// Description is what is known about a command.
type Description struct {
	Does Set
	// Action is the program's name and its subcommands, without the options before them: git and push
	// for `/usr/bin/git -C x push -f`. A program outside the system's directories keeps its path. It is
	// nil if the arguments are code, as for `python -c`, or if no subcommand says what the program does.
	Action []string
	// Rest has the other arguments, in order.
	Rest []string
	// Usual is what the action does in its plain form. `git push --force` does more than that.
	Usual Set
	// Unusual marks a form that reaches further than its action without another effect, as a push to a URL does.
	Unusual bool
	// Known says that the program is in the list, so that its arguments are not a further command.
	Known bool
	// Statements says that the text of its input and its files decides what it does, as with a database's client.
	Statements bool
	// Runs has the files whose statements it is known to run, and "-" for its standard input.
	Runs []string
	// Files has the arguments that may name files, without patterns and messages.
	Files []string
	// Written has the files that it is known to create, change or remove. It may change others too.
	Written []string
	// Copy is set for cp, install, ln, mv and rsync.
	Copy Copy
	// Stored has the paths that git resolves from the repository's root, as in REV:PATH and :/PATH.
	Stored []string
	// Search is set if the command prints the content of the files below the directories in Files.
	Search *Search
	// Follows says that the command follows the links that it meets below the directories in Files, as
	// grep -R and find -L do. It then also reads wherever those links lead.
	Follows bool
	// Found is set for find, whose files another command may be given.
	Found *Found
	// Class is set for a harmless form of a program whose other forms may do anything.
	Class *Class
}

// Class is the commands that are harmless for the same reason.
type Class struct {
	Name   string   // one of those below
	Shared []string // the words that they have in common
	Rest   []string // the command's other words
}

// The names of a [Class].
const (
	Computes = "computes" // inline code that uses nothing but its input and output
	Fetches  = "fetches"  // a request that only gets something from one origin
	Help     = "help"     // a question for a program's help or version
)

// Found is the files that find prints, or runs a command on.
type Found struct {
	Selection
	Roots      []string
	MaxDepth   int  // the most levels below a root; negative: no limit is known
	Disposable bool // deleting them loses no work
}

// Selection is what holds for every file that passes find's tests. Its zero value stands for any file.
type Selection struct {
	Names       []string // globs, of which each file's name matches one; empty: any name
	Directories bool     // each is a directory
	Empty       bool     // each is an empty file or an empty directory
}

// Search is a recursive search, such as `grep -r`.
type Search struct {
	Pattern string   // in Go's syntax, and matching at least the same lines; empty if any file may be printed
	Include []string // globs for the names of the files that it reads; empty: all
	Hidden  bool     // it also reads files whose names begin with a dot
	Ignored bool     // it also reads the files that git ignores
}
