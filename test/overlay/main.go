package main

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed testdata/*.go
var sources embed.FS

// errUnfit is the error of a Go release that needs other edits.
var errUnfit = errors.New("the overlay does not fit this Go")

func main() {
	flags, err := run(context.Background(), os.Args[1:], os.Stderr)
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "overlay:", err)
		os.Exit(1)
	}
	fmt.Println(flags)
}

// run returns the flags for the go command.
func run(ctx context.Context, args []string, warnings io.Writer) (string, error) {
	if len(args) != 2 {
		return "", errors.New("usage: overlay DIRECTORY TAGS")
	}
	goroot, err := exec.CommandContext(ctx, "go", "env", "GOROOT").Output()
	if err != nil {
		return "", fmt.Errorf("find the installed Go: %w", err)
	}
	library := filepath.Join(strings.TrimSpace(string(goroot)), "src")
	return flagsFor(ctx, library, args[0], args[1], warnings)
}

func flagsFor(ctx context.Context, library, dir, tags string, warnings io.Writer) (string, error) {
	overlay, err := prepare(ctx, library, dir)
	if errors.Is(err, errUnfit) {
		_, _ = fmt.Fprintf(warnings, "The scenarios run without exact replay, because %v\n", err)
		return "-tags=" + tags, nil
	}
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("-overlay=%s -tags=%s,replay", overlay, tags), nil
}

// prepare writes the overlay, checks that it compiles, and returns the name of its JSON file.
func prepare(ctx context.Context, library, dir string) (string, error) {
	files, err := editLibrary(os.DirFS(library))
	if err != nil {
		return "", err
	}
	overlay, err := write(files, library, dir)
	if err != nil {
		return "", err
	}
	out, err := exec.CommandContext(ctx, "go", "build", "-overlay="+overlay, "log/slog", "math/rand", "math/rand/v2").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %w\n%s", errUnfit, err, out)
	}
	return overlay, nil
}

// editLibrary returns the edited and added files, by their names in the standard library.
func editLibrary(library fs.FS) (map[string]string, error) {
	files := map[string]string{}
	for name, source := range additions() {
		text, err := sources.ReadFile("testdata/" + source)
		if err != nil {
			return nil, err
		}
		files[name] = string(text)
	}
	var missing []string
	for _, e := range edits() {
		if files[e.file] == "" {
			text, err := fs.ReadFile(library, e.file)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
			files[e.file] = string(text)
		}
		if !strings.Contains(files[e.file], e.text) {
			missing = append(missing, fmt.Sprintf("%s has no %q", e.file, e.text))
		}
		replacement := strings.ReplaceAll(e.replacement, "§", e.text)
		files[e.file] = strings.ReplaceAll(files[e.file], e.text, replacement)
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("%w:\n%s", errUnfit, strings.Join(missing, "\n"))
	}
	return files, nil
}

func write(files map[string]string, library, dir string) (overlay string, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	replace := map[string]string{}
	for name, text := range files {
		copied := filepath.Join(dir, strings.ReplaceAll(name, "/", "_")+".txt")
		if err := os.WriteFile(copied, []byte(text), 0o644); err != nil {
			return "", err
		}
		replace[filepath.Join(library, name)] = copied
	}
	encoded, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay = filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, encoded, 0o644)
}
