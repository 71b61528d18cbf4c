package agentcall

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// generator writes shell lines that run only the stubs of a [scratch]. Each command has a tag such as
// t3_ as its first argument. No piece begins with a slash, and only fixed texts follow cd and >, so
// that a line stays in its scratch directory however a shell reads it.
type generator struct {
	*rand.Rand
	tags  int
	noisy bool // words may be random text, which often changes the structure of the line
}

func (g *generator) pick(from ...string) string { return from[g.IntN(len(from))] }

func (g *generator) some(most int, one func() string) string {
	var text strings.Builder
	for range g.IntN(most + 1) {
		text.WriteString(one())
	}
	return text.String()
}

var (
	ordinaryWords = []string{
		"a", "'a b'", `"a b"`, `a\ b`, `""`, "$x", `"$x"`, "${x}b", `"$y"`, "$y", `"$x$y"`, "$x/b", "$x:h", `"$x:t"`, "$x:b", "$?",
		"$HOME", "~", "~/a", "a=~/a", "--a=~/a", "$PWD", `"$(pwd)"`, "*", "a*", "*.go", "?", "?b", "[ab]", "[!a]", "[a-c]", "*/*",
		"./sub/*", "**/*.go", ".*", "--include=*.go", "HEAD^", "a^", "^a", "a#", "HEAD~1", "a*~ab", "@{u}", "{}", "{a,b}", "a{,b}",
		"{1..3}", "{a..c}", "{a,*}.go", "=ok", "==", "http://a/b?c=d#e", `$'a\tb'`, "${x:-d}", "${x%.go}", "${x##*/}", "${x%%.*}",
		"${x#*.}", `"$1"`, `"$@"`, "$((1+2))",
	}
	noise = []string{
		"a", "b", "a", "x", " ", " ", "\t", "\n", ";", "&&", "'", "'", `"`, `"`, `\`, `\`, "\\\n", "*", "?", "~", "./sub/", "~/a", "$",
		"$x", "$y", "#", "=", "!", "^", "%", "-", "{", "}", "{", "}", "[", "]", "(", ")", "`", "é", ",", ":", ".", "..", "1", "+", "@",
	}
	prose = []string{
		"a", "fix(api): x", " ", " ", "\n", "\n", "\t", "(", ")", "'", `"`, "`", `\`, "#", "$", "$x", "END", "1) ", "{", "}", ";",
		"$(ok t0_)", "`ok t0_`", "\nok t0_\n", "${x}END", "${x:-\nEND\nok t0_\n}", "EN\\\nD",
	}
)

func (g *generator) word() string {
	switch n := g.IntN(12); {
	case g.noisy && n < 6:
		return g.some(5, func() string { return g.pick(noise...) })
	case g.noisy && n < 8:
		return g.pick(ordinaryWords...) + g.pick(g.pick(noise...), g.pick(ordinaryWords...))
	case n == 11:
		return fmt.Sprintf(g.pick(`"$(%s)"`, "$(%s)", "`%s`", "<(%s)"), g.tagged("ok"))
	}
	return g.pick(ordinaryWords...)
}

func (g *generator) tagged(program string) string {
	g.tags++
	return fmt.Sprintf("%s t%d_", program, g.tags)
}

func (g *generator) command() string {
	return g.tagged(g.pick("ok", "ok", "no")) + g.some(2, func() string { return " " + g.word() })
}

func (g *generator) assignment() string {
	return g.pick("x=", "x=", "y=", "x+=", "export STEER=", "export x=") +
		g.pick("a", "b.go", "sub/c.go", "'a b'", "", "'*'", "~/a", "a:~/a", "$x", "$y.b", "$(ok t0_)", g.word())
}

func (g *generator) body() string {
	return "\n" + g.some(7, func() string { return g.pick(prose...) }) + "\nEND\n"
}

func (g *generator) message() string {
	return g.tagged(g.pick("ok", "git")) + ` "$(cat <<'END'` + g.body() + `)"`
}

func (g *generator) document() string {
	if g.IntN(3) > 0 {
		return g.message()
	}
	rest := g.pick("", "", "", "", "", "; [[ a ]]", "; (ok t0_)", " && ok t0_", " && ok t0_ '\nEND\n'", " && "+g.message()) // of the operator's line
	return "{ " + g.tagged("reads") + g.pick(" <<'END'", " <<END", " <<-END", ` <<"END"`) + rest + g.body() + "}"
}

func (g *generator) statement(depth int) string {
	list := func() string { return g.list(depth - 1) }
	switch n := g.IntN(12 + 12*min(depth, 1)); n {
	case 0, 1:
		return g.assignment()
	case 2:
		return g.pick("cd sub", "cd missing", "cd link", "cd link/..", "cd", "cd ~/sub", "command cd sub", "builtin cd sub", "pushd sub")
	case 3:
		return g.pick("STEER=a ", "x=b ", "STEER=$x ", "! ", "time ", "command ", "nice -n 1 ", "env STEER=b ", "env x=c nice ") + g.command()
	case 4:
		return g.tagged("ok") + g.pick(" >.out ", " 2>>.out ", " &>.out ", " >sub/.out ", " <a ", " <missing ", " 2>&1 ")
	case 5:
		return g.document()
	case 6:
		return g.pick("exit", "break", "continue", "return", "shift", "unset x", "local x=l", "read x <a", "set -e", "printf -v x p")
	case 12:
		return "( " + list() + "\n)"
	case 13:
		return "{ " + list() + "\n}"
	case 14:
		return "if " + list() + "\nthen " + list() + g.pick("", "\nelse "+list()) + "\nfi"
	case 15, 16:
		return "for " + g.pick("x", "y") + " in " + g.pick("a b", "*.go", "'a b' c", g.word()) + "\ndo " + list() + "\ndone"
	case 17:
		return "for y in $(echo 1 2); do " + list() + "\ndone"
	case 18:
		name := strings.ReplaceAll(g.tagged("f"), " ", "")
		return "{ " + name + "() { " + list() + "\n}\n" + name + " " + g.word() + g.pick("", " b") + "\n}"
	case 19:
		return g.pick("eval ", "sh -c ", "bash -c ") + Quote(list())
	case 20:
		return "echo " + Quote(list()) + " | bash"
	case 21:
		return "case " + g.pick("a", "$x") + " in a) " + list() + "\n;; *) " + list() + "\n;; esac"
	}
	return g.command()
}

func (g *generator) list(depth int) string {
	return g.some(3, func() string {
		return g.statement(depth) + g.pick("; ", "; ", "\n", " && ", " && ", " || ", " | ", " & ", " # c\n")
	}) + g.command()
}

func (g *generator) line() string {
	g.tags, g.noisy = 0, g.IntN(3) == 0
	switch start := g.pick("", "x=a; y=b.go; ", "x=sub/c.go; y=; "); g.IntN(6) {
	case 0:
		return start + g.document() + g.pick("", " && "+g.document(), "; "+g.command())
	case 1, 2:
		g.noisy = true
		return start + g.command()
	default:
		return start + g.list(g.IntN(3))
	}
}

// flowLine has simple words, and many statements that change the shell's state or leave it.
// [generator.line] seldom puts enough of those together to show which state a shell continues in.
func (g *generator) flowLine() string {
	g.tags = 0
	return "x=a; " + g.flowList(g.IntN(2)) + g.pick("; ", " & ", "\n") + g.tagged("ok") + g.pick("", " $x")
}

func (g *generator) flowList(depth int) string {
	return g.some(4, func() string {
		return g.flowStatement(depth) + g.pick("; ", "; ", "\n", " && ", " && ", " || ", " | ", " & ", " & ")
	}) + g.flowStatement(depth)
}

func (g *generator) flowStatement(depth int) string {
	list := func() string { return g.flowList(depth - 1) }
	switch g.IntN(9 + 7*min(depth, 1)) {
	case 0, 1:
		return g.pick("cd sub", "cd missing", "cd deep", "cd ~/sub", "cd")
	case 2:
		return g.pick("x=a", "x=b", "export STEER=a", "export STEER=b", "local x=a")
	case 3, 4:
		return g.pick("exit", "exit", "exit 1", "break", "continue", "return", "! exit", "time exit",
			"command exit", "builtin exit", "exit <missing", "exec "+g.tagged("ok"))
	case 5: // errors after which a shell may abandon commands
		return g.pick(": $((1/0))", ": $((08))", ": ${x:08}", "y=$((x=1, 1/0))", "((x=1/0))", ": *.none", "shift 1 2",
			"x=b y=$((1/0)) "+g.tagged("ok"), "y=$((x=1)) "+g.tagged("ok"), ": $((1+$!))", ": $((2**-1))", "y=$((4/2))", ": ${x:0:1}",
			"n=$((0-1)); "+g.pick(": $((n-$n))", ": $(($n-$n))", ": $((n - -$n))", "((x=1-$n))", ": $((1/(n+1)))", ": $((1+${n[1]}))"),
			"n=$((0)); "+g.pick("n+=8", "n=${n}8", `n=$n"8"`, "n=$n$((8))")+"; : $((n))",
			": $((1/(2*2-4)))", `y="a b"`, "y=~none", g.pick(halfAssigning...), g.pick(halfAssigning...), g.pick(reordering...))
	case 9:
		return "{ " + list() + "\n}"
	case 10:
		return "( " + list() + "\n)"
	case 11:
		return "for y in 1 2; do " + list() + "\ndone"
	case 12:
		name := strings.ReplaceAll(g.tagged("f"), " ", "")
		return "{ " + name + "() { " + list() + "\n}\n" + g.pick("", "x=a ", "STEER=b ") + name + "\n}"
	case 13:
		return "eval " + Quote(list())
	case 14:
		return "echo " + Quote(list()) + " | bash"
	case 15:
		return "if " + list() + "\nthen " + list() + "\nfi"
	}
	return g.tagged(g.pick("ok", "no")) + g.pick("", " $x")
}
