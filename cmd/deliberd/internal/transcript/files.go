package transcript

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
)

// directories has each agent's directory of transcripts, which is beside its hook's settings.
var directories = map[clientconfig.Client]string{
	clientconfig.ClaudeCode: "projects",
	clientconfig.Codex:      "sessions",
	clientconfig.Gemini:     "tmp",
}

// Directories lists the directories in which the agents have kept this user's transcripts.
func Directories() (found []string) {
	for _, agent := range clientconfig.Clients {
		settings, err := agent.HookPath()
		if err != nil {
			continue
		}
		dir := filepath.Join(filepath.Dir(settings), directories[agent])
		if _, err := os.Stat(dir); err == nil {
			found = append(found, dir)
		}
	}
	return found
}

// Files lists a file, or the files below a directory that may be transcripts.
func Files(path string) (files []string, err error) {
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return []string{path}, err
	}
	// The separator at the end makes the walk enter a directory that is named through a link.
	err = filepath.WalkDir(path+string(filepath.Separator), func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && isTranscript(entry.Name()) {
			files = append(files, file)
		}
		return err
	})
	return files, err
}

func isTranscript(name string) bool {
	return strings.HasSuffix(name, ".jsonl") || strings.HasPrefix(name, "session-") && strings.HasSuffix(name, ".json")
}

// ReadFile is [Read] for a file.
func ReadFile(path string) (*Transcript, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return Read(f, geminiProject(path))
}

// geminiProject reads the file in which Gemini CLI names the project, above its directory "chats".
func geminiProject(path string) string {
	above, _, found := strings.Cut(filepath.ToSlash(path), "/chats/")
	if !found {
		return ""
	}
	text, _ := os.ReadFile(filepath.Join(above, ".project_root")) // without it, the calls are skipped
	if project := strings.TrimSpace(string(text)); filepath.IsAbs(project) {
		return project
	}
	return ""
}
