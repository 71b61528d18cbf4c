package git

// Git has no switch that makes it distrust a repository's configuration. Each way in which a question could start a
// program is therefore closed here: by a setting that outweighs the repository's, by an option, or by a variable.

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
)

// Setting is one value in git's configuration.
type Setting struct {
	Key, Value string
	ofUser     bool // it is from the user's or the system's files
}

// is reports whether the key has a section and a name, with or without a subsection between them.
func (s Setting) is(section, name string) bool {
	return strings.HasPrefix(s.Key, section+".") && strings.HasSuffix(s.Key, "."+name)
}

// divertsRemote reports a repository's setting that names the program at the other end, or could send the user's
// password elsewhere or write a file. Ours cannot outweigh it: git takes the first value, or the one for the longest URL.
func (s Setting) divertsRemote() bool {
	name := s.Key[strings.LastIndexByte(s.Key, '.')+1:]
	harmless := []string{"postbuffer", "version", "lowspeedlimit", "lowspeedtime", "extraheader"}
	return !s.ofUser && (s.is("remote", "uploadpack") || s.is("remote", "receivepack") || s.is("remote", "proxy") ||
		s.is("http", name) && !slices.Contains(harmless, name))
}

// withoutPrograms returns the settings that turn off the programs in a configuration.
func withoutPrograms(config []Setting) (settings []Setting) {
	set := func(value string, keys ...string) {
		for _, key := range keys {
			settings = append(settings, Setting{Key: key, Value: value})
		}
	}
	set("", "core.fsmonitor", "core.askpass", "credential.helper")
	set(os.DevNull, "core.hookspath", "gpg.program", "gpg.x509.program", "gpg.ssh.program")
	set("true", "core.alternaterefscommand")
	set("false", "log.showsignature", "submodule.recurse", "status.submodulesummary", "push.negotiate",
		"maintenance.auto", "core.usereplacerefs", "color.ui", "advice.graftfiledeprecated")
	set("short", "diff.submodule")
	// A dry run sends its push options after it has told the remote to hang up, and can then die of the broken pipe.
	set("", "push.pushoption")

	ssh := "ssh"
	if os.Getenv("GIT_SSH") != "" {
		ssh = `"$GIT_SSH"`
	}
	for _, s := range config {
		driver := s.Key[:strings.LastIndexByte(s.Key, '.')+1]
		switch {
		case s.is("filter", "clean"), s.is("filter", "smudge"), s.is("filter", "process"):
			// The user's filters go too: Git LFS would run the extensions that the repository names.
			set("", s.Key)
			set("false", driver+"required")
		case s.is("hook", "command"):
			set("false", driver+"enabled")
		case s.ofUser && s.is("credential", "helper"): // the empty value above has cleared the list
			set(s.Value, s.Key)
		case s.Key == "core.sshcommand" && s.ofUser:
			ssh = cmp.Or(s.Value, ssh)
		case s.Key == "core.sshcommand":
			set(ssh, s.Key)
		}
	}
	return settings
}

// safeOptions turn off what no setting can. Git would look into a submodule with that one's own filters.
func safeOptions(command string) []string {
	switch command {
	case "diff", "diff-files", "diff-index", "diff-tree", "log", "show":
		return []string{"--no-ext-diff", "--no-textconv", "--ignore-submodules=dirty"}
	case "status":
		return []string{"--ignore-submodules=dirty"}
	case "clean":
		return []string{"--dry-run"}
	case "push":
		return []string{"--dry-run", "--no-verify", "--no-signed", "--recurse-submodules=no"}
	}
	return nil
}

// usersVariables begin the names of git's variables that say how the user has installed it and reaches servers. All
// others are dropped, since they could lead to another repository, or name a program or a file to write.
var usersVariables = []string{
	"GIT_CONFIG_GLOBAL=", "GIT_CONFIG_SYSTEM=", "GIT_CONFIG_NOSYSTEM=", "GIT_EXEC_PATH=", "GIT_CEILING_DIRECTORIES=",
	"GIT_SSH", "GIT_SSL_", "GIT_PROXY_SSL_",
}

// environment has the settings in variables, because -c cannot express a key that contains an equals sign.
func environment(settings []Setting) []string {
	env := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		begins := func(prefix string) bool { return strings.HasPrefix(strings.ToUpper(variable), prefix) }
		return begins("GIT_") && !slices.ContainsFunc(usersVariables, begins)
	})
	env = append(env, "LC_ALL=C", "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1", "GIT_PROXY_COMMAND=",
		"GIT_TERMINAL_PROMPT=0", "GIT_ASKPASS=", "SSH_ASKPASS_REQUIRE=never", "GCM_INTERACTIVE=never",
		// Replacements and grafts would show another history than the one that a push sends.
		"GIT_NO_REPLACE_OBJECTS=1", "GIT_GRAFT_FILE="+os.DevNull,
		fmt.Sprint("GIT_CONFIG_COUNT=", len(settings)))
	for i, s := range settings {
		env = append(env, fmt.Sprintf("GIT_CONFIG_KEY_%d=%s", i, s.Key), fmt.Sprintf("GIT_CONFIG_VALUE_%d=%s", i, s.Value))
	}
	return env
}
