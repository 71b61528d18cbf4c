package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// reader is a program that only reads, unless it has an option that its syntax refuses. An option is marked
// as taking text only if it takes a value in both GNU's and BSD's version, because the value is then no file.
type reader struct {
	names   string
	options string
	follows string // the options with which it follows links in a recursion
	refine  func(*call)
}

var readers = []reader{
	{names: "cat tac rev nl comm cmp paste fold expand unexpand column od hexdump realpath readlink df", options: "* -f<"},
	{names: "head tail", options: "* -nc= --lines= --bytes="},
	{names: "cut", options: "* -bcdf= --delimiter= --fields= --output-delimiter="},
	{names: "wc", options: "* --files0-from!"},
	{names: "ls", options: "* --color? --sort= --time-style=", follows: "-L --dereference", refine: orHere},
	{names: "du", options: "* -d= -X< --max-depth= --exclude= --files0-from!", follows: "-L --dereference", refine: orHere},
	{names: "stat", options: "* -c= --format= --printf="},
	{names: "file", options: "-bhiIkLN --brief --mime --mime-type --mime-encoding --dereference"},
	{names: "strings", options: "-a -nt=", refine: func(c *call) { c.refuseIf(anyAmong(c.args, "@*")) }},
	{names: "md5 md5sum sha1sum sha256sum sha512sum shasum cksum b2sum", options: "-bqrt -a= --tag"},
	{names: "base64", options: "-dD -i -wb= --decode --wrap=", refine: readBase64},
	{names: "xxd", options: "-abeipru -cgls=", refine: readXXD},
	{names: "uniq", options: "-cdiu -fsw= --count --repeated --unique --ignore-case", refine: readUniq},
	{names: "sort", options: `-bcCdfghiMmnRrsuVz -kt= --key= --field-separator= --reverse --unique --numeric-sort
		--version-sort --human-numeric-sort --ignore-case --stable`},
	{names: "tree", options: `-aACdDfFghiJlnNpqQrstuvx -LIP= --dirsfirst --gitignore --noreport --prune --du --charset=
		--filelimit=`, follows: "-l", refine: readTree},
	{names: "diff", options: `-abBcdeEiNpqrstTuwyZ -CUIxW= -X< --brief --recursive --unified? --context? --color? --new-file
		--exclude= --side-by-side --suppress-common-lines --ignore-all-space --ignore-space-change --ignore-blank-lines
		--strip-trailing-cr --label= --no-dereference`, refine: readDiff},
	{names: "gofmt", options: "~ + --l --d --e --s --w --r=", refine: func(c *call) { c.writesIf(c.has("--w")) }},
	{names: "date", options: "-uR -I? -d= -r< -v= --utc --date= --iso-8601? --rfc-3339=", refine: readDate},
	{names: "tr seq basename dirname sleep true false : pwd uname whoami id nproc uptime", options: "*", refine: noFiles},
	{names: "exit wait break continue return", refine: readNumbers},
	{names: "which type", options: "-aptP", refine: noFiles},
	{names: "hostname", options: "-fs", refine: func(c *call) { c.refuseIf(len(c.operands) > 0) }},
	{names: "cd pushd popd", options: "-LP"},
	{names: "echo printf", options: "* +", refine: readEcho},
	{names: "test [ [[", options: "* +", refine: readTest},
	{names: "set", options: "-eux -o=", refine: readSet},
	{names: "read", options: "-r -d=", refine: readRead},
	{names: "printenv", options: "-0", refine: readPrintenv},
	{names: "xargs", options: "+ -0rtx -IJLnPsEd= -i? -a< --null --no-run-if-empty --max-args= --max-procs= --arg-file<",
		refine: func(c *call) { c.Files, c.Action = c.files, nil }},
	{names: "grep egrep fgrep", options: grepOptions, follows: "-R -S --dereference-recursive", refine: readGrep},
	{names: "rg", options: rgOptions, follows: "-L --follow", refine: readRipgrep},
	{names: "find", options: "* +", refine: readFind},
	{names: "fd fdfind", options: fdOptions, follows: "-L --follow", refine: readFd},
	{names: "sed gsed", options: sedOptions, refine: readSed},
	{names: "awk gawk mawk nawk", options: "+ -Fv= -f<", refine: readAwk},
	{names: "jq", options: "* +", refine: readJQ},
}

func readerNamed(name string) *reader {
	for i := range readers {
		if among(name, readers[i].names) {
			return &readers[i]
		}
	}
	return nil
}

func (c *call) describeReader(r *reader) {
	c.arguments = parse(r.options, c.args)
	c.Known, c.Does, c.Follows = true, Read, c.has(r.follows)
	c.Files = slices.Concat(c.files, c.operands, c.late)
	c.act(0)
	if r.refine != nil {
		r.refine(c)
	}
	if c.refused {
		c.Does, c.Action = c.Does&^Read, nil
	}
}

// refuseIf marks a form that may do anything.
func (c *call) refuseIf(condition bool) { c.refused = c.refused || condition }

// writesIf marks a form that changes the files that it names, and does nothing else.
func (c *call) writesIf(condition bool) {
	if condition {
		c.Does &^= Read
	}
}

func noFiles(c *call) { c.Files = nil }

// readNumbers refuses names, because zsh evaluates them as expressions.
func readNumbers(c *call) {
	c.Files = nil
	c.refuseIf(strings.Trim(strings.Join(c.args, ""), "0123456789$?!%") != "")
}

func orHere(c *call) {
	if len(c.operands) == 0 {
		c.Files = append(c.Files, ".")
	}
}

// readBase64 refuses a value attached to -i, which is the input on macOS.
func readBase64(c *call) {
	c.refuseIf(len(c.operands) > 1 || anyAmong(c.args, "-*i?*"))
}

// readUniq refuses any word after the input, because BSD's uniq writes to it, even if it looks like an option.
func readUniq(c *call) { c.refuseIf(len(c.at) > 0 && c.at[0] < len(c.args)-1) }

// Neither xxd nor tree reads an attached value as getopt does.
var (
	xxdWord  = lazyregexp.New(`^(-[abeipru]|-[cgls]-?[0-9]*|-[0-9]+|[^-].*|-)$`)
	treeWord = lazyregexp.New(`^-[a-zA-Z]*[LIP].`)
)

func readXXD(c *call) {
	readUniq(c)
	c.refuseIf(slices.ContainsFunc(c.args, func(word string) bool { return !xxdWord.MatchString(word) }))
}

func readTree(c *call) {
	orHere(c)
	c.refuseIf(slices.ContainsFunc(c.args, treeWord.MatchString))
}

func readDiff(c *call) {
	c.Follows = !c.has("--no-dereference")
	if !c.has("-q --brief") {
		c.Search = &Search{Hidden: true, Ignored: true}
	}
}

// readDate refuses an operand that is no format, because it sets the clock.
func readDate(c *call) {
	c.Files = c.files
	c.refuseIf(slices.ContainsFunc(c.operands, func(word string) bool { return !strings.HasPrefix(word, "+") }))
}

var (
	variable = lazyregexp.New(`\$\{?([A-Za-z_][A-Za-z0-9_]*)(:?\+)?`)
	// %n assigns to a variable, and zsh evaluates the argument of a number as an expression.
	assigningFormat = lazyregexp.New(`%[-+ #0-9.*$'lhLjzt]*n`)
	numberFormat    = lazyregexp.New(`%[-+ #0-9.$'lhLjzt]*[*diouxXeEfFgGaA]`)
)

func readEcho(c *call) {
	c.Files, c.refused = nil, false
	for _, word := range c.args {
		for _, found := range variable.FindAllStringSubmatch(word, -1) {
			if found[2] == "" && isSecretName(found[1]) {
				c.Does |= Secrets
			}
		}
	}
	if c.name != "printf" {
		return
	}
	words := c.args
	if wordAt(words, 0) == "--" {
		words = words[1:]
	}
	format := wordAt(words, 0)
	c.refuseIf(strings.HasPrefix(format, "-v") || assigningFormat.MatchString(format) ||
		numberFormat.MatchString(format) && strings.ContainsAny(strings.Join(from(words, 1), ""), "[="))
}

// readTest refuses -v, -R and -t with a name, whose subscript the shell would evaluate.
func readTest(c *call) {
	c.Files, c.refused = nil, false
	for i, word := range c.args {
		next := wordAt(c.args, i+1)
		switch {
		case among(word, "-v -R -t"):
			c.refuseIf(strings.ContainsAny(next, "[="))
		case among(word, "-nt -ot -ef"):
			c.Files = append(c.Files, wordAt(c.args, i-1), next)
		case len(word) == 2 && word[0] == '-' && !among(word, "-n -z -o"):
			c.Files = append(c.Files, next)
		}
	}
}

// readSet passes the options that make a script stop or trace. Without any, set prints all variables.
func readSet(c *call) {
	c.Files = nil
	if len(c.args) == 0 && !c.plain {
		c.Does = Secrets
	}
	for _, word := range slices.Concat(c.operands, c.values("-o")) {
		c.refuseIf(!among(word, "pipefail errexit nounset xtrace +e +u +x +o"))
	}
}

// readRead passes variables that no program looks at. In zsh, names that end in path are tied to those that do.
func readRead(c *call) {
	c.Files = nil
	for _, name := range c.operands {
		c.refuseIf(strings.Trim(name, "abcdefghijklmnopqrstuvwxyz_") != "" || among(name, "*path *proxy npm_*"))
	}
}

func readPrintenv(c *call) {
	c.Files = nil
	if len(c.operands) == 0 && !c.plain || slices.ContainsFunc(c.operands, isSecretName) {
		c.Does = Secrets
	}
}
