package loss

import (
	"strings"
	"testing"
)

func TestTheUsualCallsOfCodeDestroyAFileWithALiteralName(t *testing.T) {
	d := newDesk(t)
	for want, calls := range map[string][]string{
		"destroy notes.md": {
			`Path('notes.md').unlink()`, `Path('notes.md').exists() and Path('notes.md').unlink(missing_ok=True)`,
			`Path('notes.md').open('w')`, `open('notes.md', encoding='utf-8', mode='w')`, `open('notes.md', mode='wb')`,
			`shutil.copy('clean.go', 'notes.md')`, `shutil.copyfile(source, 'notes.md')`, `shutil.move('a', 'notes.md')`,
			`os.replace('a', 'notes.md')`, `fs.createWriteStream('notes.md')`, `fs.copyFileSync('a', 'notes.md')`,
			`open('notes.md', 'w').write('x'); print(open('notes.md').read())`,
			`fs.writeFileSync('notes.md', String(1)); console.log(fs.readFileSync('notes.md'))`,
			`shutil.copy('templates/notes.md', 'notes.md')`, `print('writing notes.md'); open('notes.md', 'w')`,
			`fs.renameSync('a', 'notes.md')`, `Path('notes.md').write_text('')`, `fs.writeFileSync('notes.md', '')`,
		},
		"": {
			`Path('clean.go').unlink()`, `Path('link').unlink()`, `Path('notes.md').open()`, `open('notes.md', encoding='windows-1252')`,
			`fs.writeFileSync('notes.md', f(1) + fs.readFileSync('notes.md'))`, `Path('notes.md').write_text(Path('notes.md').read_text())`,
			`open('notes.md', 'a')`, `shutil.copy('notes.md', 'other.md')`, `shutil.copy('clean.go', 'docs')`,
			`fs.createWriteStream('notes.md', {flags: 'a'})`, `text.replace('a', 'notes.md')`,
		},
	} {
		for _, call := range calls {
			d.expect(shell(`python3 -c "`+call+`"`), want)
			d.expect(shell("python3 -c '"+strings.ReplaceAll(call, "'", `"`)+"'"), want)
		}
	}
	d.Write("app/1) plan.md", "a person's plan\n")
	d.expect(shell(`python3 -c "open('1) plan.md', 'w')"`), "destroy 1) plan.md")
}
