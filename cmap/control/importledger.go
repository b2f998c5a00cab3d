package control

import (
	"maps"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

// KindImportNote is the kind of ImportNote.
const KindImportNote Kind = "import.note"

// Both limits are part of apply.
const (
	ledgerEntriesMax = 200_000 // of one remote
	ledgerTextMax    = 256     // bytes of a name or a value
)

// ImportLedger returns what the imports from a remote have noted. Only the importing program gives it a meaning.
func (v *View) ImportLedger(remote string) map[string]string { return v.importLedgers[remote] }

// ImportNote changes entries in the ledger of a remote. An empty value removes one. The ledger ends with the remote.
type ImportNote struct {
	Remote  string            `json:"remote"`
	Entries map[string]string `json:"entries"`
}

// Kind implements Command.
func (ImportNote) Kind() Kind { return KindImportNote }

func (c ImportNote) check() error {
	for name, value := range c.Entries {
		if name == "" || max(len(name), len(value)) > ledgerTextMax || !utf8.ValidString(name) || !utf8.ValidString(value) {
			return ais.NounErrorf(ais.Invalid, NounRemote, "entry %.100q: want a name and a value of at most %d bytes of UTF-8", name, ledgerTextMax)
		}
	}
	return nil
}

func (c ImportNote) checkLevel(v *View) error {
	return feature.Require(v.level, feature.ImportLedger, "an import of single buckets")
}

func (c ImportNote) apply(next *View, _ ais.ControlIndex) (Result, error) {
	if _, err := next.Remote(c.Remote); err != nil {
		return Result{}, err
	}
	ledger := map[string]string{}
	maps.Copy(ledger, next.importLedgers[c.Remote])
	maps.Copy(ledger, c.Entries)
	maps.DeleteFunc(ledger, func(_, value string) bool { return value == "" })
	if len(ledger) > ledgerEntriesMax {
		return Result{}, ais.NounErrorf(ais.Exhausted, NounRemote, "an import can keep track of %d users, groups, policies and keys", ledgerEntriesMax)
	}
	next.setImportLedger(c.Remote, ledger)
	return Result{}, nil
}

func (v *View) setImportLedger(remote string, ledger map[string]string) {
	all := map[string]map[string]string{}
	maps.Copy(all, v.importLedgers)
	all[remote] = ledger
	if len(ledger) == 0 {
		delete(all, remote)
	}
	if len(all) == 0 {
		all = nil // as after a snapshot
	}
	v.importLedgers = all
}
