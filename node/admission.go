package node

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/transport/authority"
)

// identityDir is where the node's key and certificates lie.
func (n *node) identityDir() string { return filepath.Join(n.cfg.Dir, identityBase) }

// certified reports whether this node has a certificate of its cluster, in its name and for its roles.
func (n *node) certified() bool {
	id, err := authority.Load(n.identityDir())
	if err != nil {
		if !ais.IsKind(err, ais.NotFound) {
			n.log.Warn("the node's certificate is unusable", "err", err)
		}
		return false
	}
	p, err := id.Peer()
	return err == nil && p.Node == n.record.Node && p.Roles == n.cfg.Roles && (n.record.Cluster == 0 || p.Cluster == n.record.Cluster)
}

// certify makes this node's certificate itself: it has the authority's key, as every node with the control
// state has.
func (n *node) certify() error {
	s := n.replica.View().Secrets()
	a, err := authority.Open(s.CACert, s.CAKey)
	if err != nil {
		return err
	}
	key, err := authority.NewKey(rand.Reader)
	if err != nil {
		return err
	}
	id := &authority.Identity{CA: s.CACert, Key: key}
	id.Certificate, err = a.Issue(rand.Reader, publicKey(key), authority.Peer{Node: n.record.Node, Roles: n.cfg.Roles, Cluster: n.record.Cluster})
	if err != nil {
		return err
	}
	return n.saveIdentity(id)
}

func (n *node) saveIdentity(id *authority.Identity) error {
	if err := os.MkdirAll(n.identityDir(), 0o700); err != nil {
		return ais.Errorf(ais.Unavailable, "the node's certificate: %w", err)
	}
	return authority.Save(n.identityDir(), id)
}

// newSecrets draws what the nodes of a new cluster share.
func newSecrets(c ais.ClusterID) (*control.Secrets, error) {
	a, err := authority.New(rand.Reader, c)
	if err != nil {
		return nil, err
	}
	s := &control.Secrets{CACert: a.Certificate(), CAKey: a.Key(), GossipKey: make([]byte, 32), TicketKey: make([]byte, 32)}
	for _, key := range [...][]byte{s.GossipKey, s.TicketKey} {
		if _, err := rand.Read(key); err != nil {
			return nil, ais.Errorf(ais.Internal, "generate a key: %w", err)
		}
	}
	return s, nil
}
