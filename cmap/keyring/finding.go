package keyring

import "github.com/ais/ais"

// Finding is something about the keys that an operator should know.
type Finding struct {
	Kind FindingKind
	Node ais.NodeID // 0 if it concerns no single node
	Text string     // one line
}

// FindingKind says what a Finding is about.
type FindingKind uint8

// The kinds of findings.
const (
	KeyMissing  FindingKind = iota // a node cannot open a key
	Unconfirmed                    // it is not confirmed that the current secret alone opens every key
	NodeSilent                     // a live node did not answer
	KMSOutage                      // nodes cannot use Vault
	KMSNote                        // nodes remark on a key of Vault, for example that it is refused
)
