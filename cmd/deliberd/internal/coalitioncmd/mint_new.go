package coalitioncmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// mintSource is where a new thing's configuration comes from.
type mintSource struct {
	from, pack, template, describe, tests string
	mintMedia
}

func (a *app) mintNew() *cobra.Command {
	var s mintSource
	cmd := &cobra.Command{
		Use:   "new DIRECTORY",
		Short: "Mint a resource or a device from a file, a pack or a description",
		Long: `Mint a resource or a device into a new directory, and run its attack suite.

The configuration comes from a JSON file (--from), from a pack's templates (--pack),
or from a language model that reads a description and media (--describe, --media).
Nothing is served until the owner has run "deliberd mint approve".`,
		Example: `  deliberd mint new rig --from rig.json
  deliberd mint new bench --pack workshop --template bench
  deliberd mint new freezer --describe "Alarm above -15 C" --media freezer.jpg --model gemma3`,
		Args: cli.Args("DIRECTORY"),
		RunE: func(cmd *cobra.Command, given []string) error {
			dir, keyFile := given[0], cmd.Flag("owner-key").Value.String()
			if isWithin(dir, keyFile) {
				return &cli.UsageError{Message: "the owner's key would be inside " + dir + ", which the server reads", Fix: "name a new subdirectory, or a key elsewhere with --owner-key"}
			}
			config, tests, err := a.mintConfig(cmd.Context(), s)
			if err != nil {
				return err
			}
			key, err := member.OwnerKey(keyFile)
			if err != nil {
				return err
			}
			thing, err := mint.New(config, tests, key.Public(), key.Public().Thumbprint())
			if err != nil {
				return err
			}
			report, err := thing.Attack(cmd.Context())
			if err == nil {
				err = thing.Save(dir)
			}
			if err != nil {
				return err
			}
			return a.Show(thing, func(w io.Writer) {
				describeThing(w, thing)
				fmt.Fprintf(w, "the attack suite passed %d checks\nnext: deliberd mint approve %s%s\n", len(report), shellWord(dir), cli.Yes(cmd.Flags().Changed("owner-key"), " --owner-key "+shellWord(keyFile)))
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.from, "from", "", "JSON file with the configuration")
	f.StringVar(&s.pack, "pack", "", "directory of a pack with Mint templates")
	f.StringVar(&s.template, "template", "", "the pack's template, by its name or its file's; needed if the pack has several")
	f.StringVar(&s.describe, "describe", "", "description of the thing for the model, or @FILE")
	f.StringVar(&s.tests, "tests", "", "JSON file with further calls that the server must refuse")
	s.flags(cmd)
	return ownerKeyFlag(cmd)
}

func isWithin(dir, file string) bool {
	dir, _ = filepath.Abs(dir) // without a working directory, opening either fails later
	file, _ = filepath.Abs(file)
	relative, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(relative)
}

func (a *app) mintConfig(ctx context.Context, s mintSource) (config mintconfig.Config, tests []mintconfig.Case, err error) {
	described := s.describe != "" || len(s.media) > 0
	if s.tests != "" {
		if tests, err = readMintFile(a, s.tests, mintconfig.ParseTests); err != nil {
			return config, nil, err
		}
	}
	switch {
	case s.from != "" && s.pack+s.template == "" && !described:
		config, err = readMintFile(a, s.from, mintconfig.Parse)
	case s.pack != "" && s.from == "" && !described:
		var own []mintconfig.Case
		config, own, err = a.packTemplate(s.pack, s.template)
		tests = append(own, tests...)
	case described && s.from+s.pack+s.template == "":
		config, err = a.describedConfig(ctx, s)
	default:
		err = cli.Usage("mint new needs one source: --from, --pack with --template, or --describe and --media")
	}
	return config, tests, err
}

// readMintFile reads a configuration or a tests file, and names all its problems.
func readMintFile[T any](a *app, name string, parse func([]byte) (T, []mintconfig.Problem)) (value T, err error) {
	file, err := a.Source().File(name, canon.MaxBytes)
	if err == nil {
		err = file.JSON(new(any))
	}
	if err != nil {
		return value, err
	}
	value, problems := parse(file.Text)
	if _, isConfig := any(value).(mintconfig.Config); isConfig && (len(problems) == 0 || problems[0].Path == nil) {
		// Outside the windows, parse takes a null for an absent key.
		if err := file.JSON(new(mintconfig.Written), func(path string) bool { return !strings.HasPrefix(path, "windows") }); err != nil { // says where
			return value, err
		}
	}
	if len(problems) == 0 {
		return value, nil
	}
	var causes []string
	for _, p := range problems {
		causes = append(causes, p.Error())
	}
	return value, &input.Error{Name: file.Name, Cause: strings.Join(causes, "; "), Fix: "`deliberd help reference/mint` lists the keys and their limits"}
}

func (a *app) packTemplate(dir, name string) (mintconfig.Config, []mintconfig.Case, error) {
	p, err := a.loadPack(dir)
	if err != nil {
		return mintconfig.Config{}, nil, err
	}
	var files []string
	found := slices.DeleteFunc(slices.Clone(p.Mint), func(t pack.MintTemplate) bool {
		config, _ := mintconfig.Parse(t.Config) // the loader has checked it
		files = append(files, t.Name)
		return name != "" && !slices.Contains([]string{config.Name, t.Name, path.Base(t.Name), strings.TrimSuffix(path.Base(t.Name), ".json")}, name)
	})
	if len(found) != 1 {
		return mintconfig.Config{}, nil, &cli.UsageError{Message: fmt.Sprintf("%d Mint templates of the pack %s match", len(found), p.Name), Fix: "name one with --template; it has: " + cmp.Or(strings.Join(files, ", "), "none")}
	}
	config, _ := mintconfig.Parse(found[0].Config)
	tests, _ := mintconfig.ParseTests(found[0].Tests)
	return config, tests, nil
}

func (a *app) describedConfig(ctx context.Context, s mintSource) (mintconfig.Config, error) {
	description, err := a.Source().Value("--describe", s.describe)
	if err != nil {
		return mintconfig.Config{}, err
	}
	client, media, err := s.open()
	if err != nil {
		return mintconfig.Config{}, err
	}
	return mint.Describe(ctx, client, description.Trimmed(), media)
}

// mintMedia are the flags that show files to a model.
type mintMedia struct {
	model string
	media []string
}

func (m *mintMedia) flags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&m.media, "media", nil, "image, recording or video that is sent to the model (repeatable)")
	cmd.Flags().StringVar(&m.model, "model", "", "language model that reads it, as `NAME[@BASE_URL]`")
}

// open returns no client without --model.
func (m mintMedia) open() (*llm.Client, []llm.Media, error) {
	if m.model == "" {
		return nil, nil, nil
	}
	spec, err := llm.ParseSpec(m.model)
	if err != nil {
		return nil, nil, err
	}
	media := make([]llm.Media, len(m.media))
	for i, name := range m.media {
		if media[i], err = readMedia(name); err != nil {
			return nil, nil, &cli.UsageError{Message: "--media " + name + ": " + cli.Describe(err).Message, Fix: "name a PNG, JPEG, WebP, WAV, MP3, MP4 or WebM file of at most 20 MiB"}
		}
	}
	return llm.New(spec, llm.Options{}), media, nil
}

func readMedia(name string) (llm.Media, error) {
	f, err := os.Open(name)
	if err != nil {
		return llm.Media{}, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, llm.MaxMedia+1))
	if err != nil {
		return llm.Media{}, err
	}
	return llm.NewMedia(data)
}
