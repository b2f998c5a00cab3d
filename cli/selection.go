package cli

import (
	"context"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/braces"
	"github.com/ais/ais/internal/textfile"
)

// selection holds the flags of get that name objects and members one by one.
type selection struct {
	template     string
	list         string
	members      []string
	allowMissing bool
}

const selectionHelp = `

--member reads a file inside a tar, tar.gz or zip object without downloading the rest.

--template, --list or several --member flags read many objects or members in batches. KEY is then put in
front of each name. If the destination is - or ends in .tar, they are written as one tar, in order, with
the names BUCKET/KEY[/MEMBER]. Otherwise they become files in DIR. The first failure ends the command.`

func (s *selection) flags(f *pflag.FlagSet) {
	f.StringVar(&s.template, "template", "", "download the keys of a template, such as 'shard-{000..999}.tar'")
	f.StringVar(&s.list, "list", "", "download the keys in this file (- for standard input): one on each line, optionally with a tab and a member")
	f.StringArrayVar(&s.members, "member", nil, "download this file from inside each object; may be repeated")
	f.BoolVar(&s.allowMissing, "allow-missing", false, "in a batch, report missing objects and members and go on")
}

// used reports whether any of the flags was given, even with an empty value.
func (s *selection) used(f *pflag.FlagSet) bool {
	return slices.ContainsFunc([]string{"template", "list", "member", "allow-missing"}, f.Changed)
}

func (s *selection) get(ctx context.Context, c *copier, f *pflag.FlagSet, from location, to place) error {
	named := s.template != "" || s.list != ""
	switch {
	case f.Changed("template") && s.template == "", f.Changed("list") && s.list == "", slices.Contains(s.members, ""):
		return usagef("--template, --list and --member must not be empty")
	case f.Changed("recursive") || f.Changed("prefix") || s.template != "" && s.list != "":
		return usagef("choose one of -r, --prefix, --template and --list; --member works only with the last two, or with one object")
	case !named && len(s.members) < 2 && f.Changed("allow-missing"):
		return usagef("--allow-missing needs --template, --list or several --member flags")
	case !named && from.name == "":
		return usagef("--member needs a tar, tar.gz or zip object: write BUCKET/KEY")
	case !named && len(s.members) == 1:
		return downloadMember(ctx, c, from, s.members[0], to)
	case c.version != "":
		return usagef("--version selects a version of one object; batches read the current versions")
	case c.remote.latest:
		return usagef("--latest does not apply to batches: refresh the copies first with 'ais start prefetch --latest'")
	}
	lines, err := s.lines(c.s.Stdin)
	if err != nil {
		return err
	}
	return (&batchDownload{copier: c, from: from, entries: s.entries(from, lines), allowMissing: s.allowMissing}).run(ctx, to)
}

// selected is a name after the prefix, with the member that its line in a list names.
type selected struct{ name, member string }

func (s *selection) lines(stdin io.Reader) (iter.Seq[selected], error) {
	switch {
	case s.template != "":
		t, err := braces.Parse(s.template)
		if err != nil {
			return nil, usageError{err}
		}
		return func(yield func(selected) bool) {
			for name := range t.All() {
				if !yield(selected{name: name}) {
					return
				}
			}
		}, nil
	case s.list == "":
		return slices.Values([]selected{{}}), nil
	case s.list == standardStream:
		return readSelection(stdin)
	}
	file, err := os.Open(s.list)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	return readSelection(file)
}

func readSelection(r io.Reader) (iter.Seq[selected], error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("read the list: %w", err)
	}
	return func(yield func(selected) bool) {
		for line := range strings.SplitSeq(string(textfile.Decode(text)), "\n") {
			if name, member, _ := strings.Cut(line, "\t"); line != "" && !yield(selected{name, member}) {
				return
			}
		}
	}, nil
}

// entries combines each line that names no member with each --member.
func (s *selection) entries(from location, lines iter.Seq[selected]) iter.Seq[client.BatchEntry] {
	return func(yield func(client.BatchEntry) bool) {
		for line := range lines {
			members := s.members
			if line.member != "" || len(members) == 0 {
				members = []string{line.member}
			}
			for _, member := range members {
				if !yield(client.BatchEntry{Bucket: from.bucket, Key: from.name + line.name, Member: member}) {
					return
				}
			}
		}
	}
}
