package control

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

// KindArchiveRenew is the kind of ArchiveRenew.
const KindArchiveRenew Kind = "archive.renew"

// Both limits are part of apply.
const (
	archiveWritersMax = 4096 // the one that has been idle longest is forgotten
	archiveWriterMax  = 64   // bytes
)

// ArchiveToken is a token that the cluster may have written into its archives. It also stands for the writer's earlier ones.
type ArchiveToken struct {
	Writer string           `json:"writer"` // random, and new in each process, so that no copy of the cluster continues it
	Index  ais.ControlIndex `json:"index"`  // of the ArchiveRenew
}

// ArchiveToken returns the index of a writer's newest token, or 0.
func (v *View) ArchiveToken(writer string) ais.ControlIndex {
	for _, t := range slices.Backward(v.archiveTokens) {
		if t.Writer == writer {
			return t.Index
		}
	}
	return 0
}

// ArchiveRenew gives a writer a new token, which no earlier copy of the control state knows.
type ArchiveRenew struct {
	Writer string `json:"writer"`
}

// Kind implements Command.
func (ArchiveRenew) Kind() Kind { return KindArchiveRenew }

func (c ArchiveRenew) check() error {
	if c.Writer == "" || len(c.Writer) > archiveWriterMax || !isWord(c.Writer) {
		return ais.Errorf(ais.Invalid, "invalid writer of an archive token %.100q", c.Writer)
	}
	return nil
}

func (c ArchiveRenew) checkLevel(v *View) error {
	return feature.Require(v.level, feature.ArchiveTokens, "a token in an archive")
}

func (c ArchiveRenew) apply(next *View, at ais.ControlIndex) (Result, error) {
	tokens := slices.DeleteFunc(slices.Clone(next.archiveTokens), func(t ArchiveToken) bool { return t.Writer == c.Writer })
	tokens = append(tokens, ArchiveToken{Writer: c.Writer, Index: at})
	next.archiveTokens = tokens[max(len(tokens)-archiveWritersMax, 0):]
	return Result{}, nil
}
