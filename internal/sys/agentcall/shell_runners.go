package agentcall

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// interpreter matches the programs whose first operand is a script.
var interpreter = lazyregexp.New(`^(python[\d.]*|node|ruby|perl|php|tsx|ts-node|fish)$`)

// runner adds the commands that a command runs besides doing something of its own.
func (w wrapping) runner(name string, args []value) {
	switch name {
	case "sudo", "doas":
		w.sudo(args)
	case "xargs", "parallel":
		w.xargs(name, args)
	case "find":
		w.find(args)
	case "ssh":
		w.ssh(args)
	case "docker", "podman", "nerdctl", "docker-compose":
		w.container(name, args)
	case "kubectl", "oc":
		if i := slices.Index(texts(args), "--"); i >= 0 && slices.ContainsFunc(texts(args[:i]), among("exec run debug")) {
			w.elsewhere().run(args[i+1:], false)
		}
	case "git":
		w.git(args)
	case "watch":
		o := readOptions(args, "-b -c -d -e -g -p -t -w -x --color --differences --exec --no-title", "-n --interval")
		if o.has("-x --exec") {
			w.run(o.rest, o.strange)
		} else {
			w.shell(joined(o.rest), o.strange)
		}
	case "flock":
		o := readOptions(args, "-s -x -e -n -o -u -F --shared --exclusive --nonblock --close", "-w --wait --timeout -E")
		if words := o.operands(1); len(words) > 1 && listed("-c --command", words[0].text) {
			w.shell(words[1], o.strange)
		} else {
			w.run(words, o.strange)
		}
	case "su":
		if i := slices.IndexFunc(texts(args), among("-c --command")); i >= 0 && i+1 < len(args) {
			w.shell(args[i+1], true)
		}
	case "setsid", "ionice", "noglob", "nocorrect", "chronic", "unbuffer", "xvfb-run", "arch", "busybox", "cross-env":
		o := readOptions(args, "-a -f -w -t -arm64 -x86_64", "-c -n -s")
		words := w.assignments(o.rest)
		w.run(words, o.strange)
	case "repeat", "taskset":
		o := readOptions(args, "-c", "")
		w.run(o.operands(1), name == "repeat")
	case "source", ".":
		w.scriptFile(args, false)
	default:
		if !interpreter.MatchString(name) {
			w.packageRunner(name, args)
			return
		}
		const inline = "-c -m -e -E -p --eval --print --run"
		if o := readOptions(args, "", inline+" -W -X -r --require --import --loader"); !o.has(inline) {
			w.scriptFile(o.rest, false)
		}
	}
}

func among(list string) func(string) bool {
	return func(word string) bool { return listed(list, word) }
}

// elsewhere is on another machine or in a container, whose files and variables are not known.
func (w wrapping) elsewhere() wrapping {
	w.s = state{unsure: w.s.doubtful()}
	return w
}

func (w wrapping) sudo(args []value) {
	o := readOptions(args, "-A -b -E -H -i -k -n -P -S -s -e -l -v --preserve-env --login --shell --non-interactive --set-home",
		"-u -g -p -C -D -h -T -U --user --group --prompt --chdir")
	if o.has("-e -l -v") {
		return
	}
	if w.s = w.s.with("HOME", value{is: produced}); o.has("-i --login") {
		w.s.lost = true
	} else if dir, ok := o.get("-D --chdir"); ok {
		w.s = w.s.moved(dir, false)
	}
	w.s.environment = possibleSettings(w.s.environment, nil)
	words := w.assignments(o.rest)
	w.run(words, o.strange)
}

// filled marks the words that have a placeholder as unknown. If none has, it appends one.
func filled(words []value, placeholder string) []value {
	words, found := slices.Clone(words), false
	for i, word := range words {
		if placeholder != "" && strings.Contains(word.text, placeholder) {
			words[i].is, found = foreign, true
		}
	}
	if found || len(words) == 0 {
		return words
	}
	return append(words, value{text: "{}", is: foreign, splits: true})
}

func (w wrapping) xargs(name string, args []value) {
	o := readOptions(args, "-0 -r -t -p -x -o -i -k --null --no-run-if-empty --verbose --replace --keep-order",
		"-I -J -n -P -L -s -d -E -a -R -S -j --max-args --max-procs --max-lines --delimiter --arg-file --jobs")
	w.at.input, w.at.heredoc, w.at.file, w.at.inputs = nil, false, nil, nil
	if name == "parallel" {
		end := slices.IndexFunc(append(texts(o.rest), ":::"), among(":::*"))
		w.shell(joined(filled(o.rest[:end], "{")), true)
		for _, command := range o.rest[min(end+1, len(o.rest)):] {
			if end == 0 { // without a command, each argument is one
				w.shell(command, true)
			}
		}
		return
	}
	placeholder, _ := o.get("-I -J --replace")
	if placeholder.text == "" && o.has("-i --replace") {
		placeholder.text = "{}"
	}
	w.run(filled(o.rest, placeholder.text), o.strange)
}

func (w wrapping) find(args []value) {
	for i := 0; i < len(args); i++ {
		action := args[i].text
		if !listed("-exec -execdir -ok -okdir", action) {
			continue
		}
		first := i + 1
		for i++; i < len(args) && args[i].text != ";" && (args[i].text != "+" || args[i-1].text != "{}"); {
			i++
		}
		words, one := args[first:i], w
		if strings.Contains(joined(words).text, "{}") {
			words = filled(words, "{}")
		}
		one.s.lost = one.s.lost || strings.HasSuffix(action, "dir")
		one.run(words, false)
	}
}

func (w wrapping) ssh(args []value) {
	const flags = "-4 -6 -A -a -C -f -G -g -K -k -M -N -n -q -s -T -t -V -v -X -x -Y -y"
	const valued = "-B -b -c -D -E -e -F -I -i -J -L -l -m -O -o -P -p -Q -R -S -W -w"
	before := readOptions(args, flags, valued)
	after := readOptions(before.operands(1), flags, valued)
	if w = w.elsewhere(); len(after.rest) > 0 {
		w.shell(joined(after.rest), before.strange || after.strange)
	} else if w.at.input != nil {
		w.newShell("sh", nil)
	}
}

func (w wrapping) container(name string, args []value) {
	const valued = `-e --env --env-file -u --user -w --workdir -v --volume -p --publish --name --network --net --mount --platform
		--entrypoint -l --label -m --memory --cpus -h --hostname --add-host --cap-add --cap-drop --device --gpus --pull --restart
		--security-opt --shm-size --tmpfs --ulimit --volumes-from --index`
	o := readOptions(args, "", "-H --host -c --context --config -l --log-level -f --file -p --project-name --profile --env-file")
	if len(o.rest) == 0 {
		return
	}
	switch action := o.rest[0].text; {
	case name != "docker-compose" && (action == "compose" || action == "container"):
		w.container("docker-compose", o.rest[1:])
	case action == "exec" || action == "run":
		o = readOptions(o.rest[1:], `-d -i -t -T -P -q --rm --init --detach --interactive --tty --privileged --read-only --no-deps
			--no-TTY --build --service-ports`, valued)
		words := o.operands(1)
		if entry, ok := o.get("--entrypoint"); ok {
			words = append([]value{entry}, words...)
		}
		w.elsewhere().run(words, o.strange)
	}
}

// packageRunner follows npx, uv run and their like.
func (w wrapping) packageRunner(name string, args []value) {
	const flags = `-y --yes --no -q --quiet -s --silent --no-install --bun -r --recursive --parallel --frozen --locked --no-sync
		--isolated --no-project --offline --all-extras --all-groups --dev --no-dev --active --script -m --module`
	const valued = `-p --package -c --call --from --with --with-requirements --python --extra --group --env-file --project
		--spec -n --name -C --dir --cwd --directory --prefix -F --filter -w --workspace`
	var actions string
	switch name {
	case "npx", "bunx", "pnpx", "uvx":
	case "npm", "pnpm", "yarn", "bun", "bundle", "mise", "asdf", "rbenv", "pyenv", "direnv":
		actions = "exec dlx x"
	case "uv", "poetry", "pipenv", "pdm", "hatch", "rye", "pipx", "conda":
		actions = "run"
	default:
		return
	}
	o := readOptions(args, flags, valued)
	if actions != "" {
		if len(o.rest) == 0 || !listed(actions, o.rest[0].text) {
			return
		}
		after := readOptions(o.rest[1:], flags, valued)
		o = options{append(o.given, after.given...), after.rest, o.strange || after.strange}
	}
	if dir, ok := o.get("-C --dir --cwd --directory"); ok {
		w.s = w.s.moved(dir, false)
	}
	if i := slices.Index(texts(o.rest), "--"); name == "mise" && i >= 0 { // its tools come first
		o.rest = o.rest[i+1:]
	} else if name == "direnv" {
		o.rest = o.operands(1)
	}
	switch script, ok := o.get("-c --call"); {
	case ok:
		w.shell(joined(append([]value{script}, o.rest...)), o.strange)
	case len(o.rest) == 0, o.has("-m --module"):
	case strings.HasSuffix(o.rest[0].text, ".py"):
		w.scriptFile(o.rest, o.strange)
	default:
		words := slices.Clone(o.rest)
		if i := strings.LastIndexByte(words[0].text, '@'); i > 0 { // a version
			words[0].text = words[0].text[:i]
		}
		w.run(words, o.strange)
	}
}

// git follows aliases that the command itself defines, submodule foreach, rebase --exec and bisect run.
func (w wrapping) git(args []value) {
	o := readOptions(args, "", "-C -c --git-dir --work-tree --namespace")
	if len(o.rest) == 0 {
		return
	}
	action, rest, here := o.rest[0].text, o.rest[1:], w
	for _, one := range o.given {
		if one.name == "-C" {
			here.s = here.s.moved(one.value, false)
		}
	}
	inRepository := here
	inRepository.s.lost = len(here.s.dirs) > 0 // at its root, or in a submodule
	for _, one := range o.given {
		key, text, _ := strings.Cut(one.text, "=")
		if one.name != "-c" || !strings.EqualFold(key, "alias."+action) {
			continue
		}
		if script, isShell := strings.CutPrefix(text, "!"); isShell {
			inRepository.shell(value{text: script + " " + Quote(texts(rest)...), is: max(one.is, joined(rest).is)}, false)
		} else {
			words := slices.Concat(exactly("git"), exactly(strings.Fields(text)...), rest)
			here.run(words, one.is != exact || strings.ContainsAny(text, `'"\`))
		}
	}
	switch i := slices.IndexFunc(texts(rest), among("foreach run")); {
	case action == "submodule" && i >= 0:
		if words := readOptions(rest[i+1:], "", "").rest; len(words) == 1 {
			inRepository.shell(words[0], false)
		} else if len(words) > 1 {
			inRepository.shell(value{text: words[0].text + " " + Quote(texts(words[1:])...), is: joined(words).is}, false)
		}
	case action == "bisect" && i == 0:
		inRepository.run(rest[1:], false)
	case action == "rebase":
		for len(rest) > 0 {
			o := readOptions(rest, "", "-x --exec --onto -s -X")
			for _, one := range o.given {
				if listed("-x --exec", one.name) {
					inRepository.shell(one.value, false)
				}
			}
			rest = o.operands(1)
		}
	}
}
