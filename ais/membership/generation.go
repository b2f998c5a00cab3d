package membership

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// generationMethod is the call by which a node asks for the proof that its cluster has gone on in a newer generation.
var generationMethod = rpc.Method[rpc.None, generationProof]{Path: "/cluster/generation", Codec: rpc.JSON}

// generationProof is the word of the cluster's authority that a generation is the operator's doing.
// Without it anybody with a node's certificate could fence off a whole cluster.
type generationProof struct {
	Cluster    ais.ClusterID  `json:"cluster"`
	Generation ais.Generation `json:"generation"`
	Signature  []byte         `json:"signature"` // Ed25519, by the authority's key, of proofText
}

// proofText is what is signed: a label, the cluster, the generation, big-endian.
func proofText(c ais.ClusterID, g ais.Generation) []byte {
	b := binary.BigEndian.AppendUint64([]byte("ais generation, version 1\x00"), uint64(c))
	return binary.BigEndian.AppendUint16(b, uint16(g))
}

func (m *Member) serveGeneration(context.Context, ais.NodeID, rpc.None) (generationProof, error) {
	view := m.Replica.View()
	s := view.Secrets()
	if s == nil || len(s.CAKey) != ed25519.SeedSize {
		return generationProof{}, ais.Errorf(ais.Unavailable, "this node has no control state yet")
	}
	p := generationProof{Cluster: view.Cluster().ID, Generation: view.Map().Generation()}
	p.Signature = ed25519.Sign(ed25519.NewKeyFromSeed(s.CAKey), proofText(p.Cluster, p.Generation))
	return p, nil
}

// verify reports whether the authority vouches for the generation.
func (p *generationProof) verify(key ed25519.PublicKey, cluster ais.ClusterID, above ais.Generation) error {
	switch {
	case p.Cluster != cluster || p.Generation <= above:
		return ais.Errorf(ais.Denied, "a proof for generation %d of cluster %s: want more than %d of %s", p.Generation, p.Cluster, above, cluster)
	case !ed25519.Verify(key, proofText(p.Cluster, p.Generation), p.Signature):
		return ais.Errorf(ais.Denied, "the proof of generation %d is not signed by the cluster CA", p.Generation)
	}
	return nil
}

// authorityKey is the key in the certificate of a cluster's authority.
func authorityKey(certificate []byte) (ed25519.PublicKey, error) {
	c, err := x509.ParseCertificate(certificate)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "the CA certificate: %w", err)
	}
	key, ok := c.PublicKey.(ed25519.PublicKey)
	if !ok {
		return nil, ais.Errorf(ais.Corrupt, "the CA certificate has an unsupported key type: %T", c.PublicKey)
	}
	return key, nil
}

// Outdated is why a node starts again as one that joins: it has been shown the proof of a newer generation.
type Outdated struct{ Newer ais.Generation }

func (e Outdated) Error() string {
	return fmt.Sprintf("the cluster has moved to generation %d", e.Newer)
}

// current refuses a host that is of an older generation than this node has seen the proof of. Others that
// have not heard of the newer one would take it in again, and it would have to leave again.
func (m *Member) current(ctx context.Context, host string) error {
	if m.Dir.Record.Generation == 0 {
		return nil
	}
	p, err := generationMethod.Call(ctx, nodenet.At(m.Network, host), 0, rpc.None{})
	if err != nil {
		return err
	}
	if err := p.verify(m.authority, m.Dir.Record.Cluster, m.Dir.Record.Generation-1); err != nil {
		return ais.Errorf(ais.Unavailable, "%s does not know of generation %d yet: %w", host, m.Dir.Record.Generation, err)
	}
	return nil
}

// generationEvery is how often a node looks whether others speak of a newer generation.
const generationEvery = 500 * time.Millisecond

// FollowGeneration watches for a newer generation, and stops the node if there is one: it must not go on
// with the state of the old. It starts again as one that joins.
func (m *Member) FollowGeneration(ctx context.Context) error {
	for flow.Poll(ctx, generationEvery) {
		s := m.Replica.Status()
		if s.Newer <= s.Generation {
			continue
		}
		p, err := generationMethod.Call(ctx, m.Network.ByID(), s.NewerFrom, rpc.None{})
		if err == nil {
			err = p.verify(m.authority, m.Dir.Record.Cluster, s.Generation)
		}
		if err == nil {
			return Outdated{p.Generation}
		}
		m.Log.Warn("a node reports a newer generation", "node", s.NewerFrom, "generation", s.Newer, "err", err)
	}
	return nil
}
