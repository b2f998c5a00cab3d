package mountpath

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func TestNoFlippedBitInAnIdentityStopsTheOnlyDisk(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1"))
	p := s.Paths()[0]
	putVolume(t, m, "/d1")
	own := format.VolumeHeader{Class: format.ClassSmall, Cluster: testCluster, Target: s.Target(), Mountpath: p.ID, Epoch: 1}
	const volume = "/d1/.ais/volumes/0000010000000001.vol"
	must(t, m.WriteFileSync(volume, own.Encode()))

	must(t, m.Corrupt(identityName("/d1"), 50, 1))
	if err := p.Verify(); err != nil {
		t.Errorf("a disk in service fails its probe: %v", err)
	}
	must(t, m.Corrupt(identityName("/d1"), 50, 1))
	must(t, s.Close())

	for _, name := range []string{identityName("/d1"), "/node/target.json"} {
		size, err := m.Stat(name)
		must(t, err)
		for bit := range 8 * size {
			if bit >= 8*20 && bit%11 != 0 { // the format number is among the first bytes
				continue
			}
			damaged := m.Clone()
			must(t, damaged.Corrupt(name, bit/8, 1<<(bit%8)))
			again := mustOpen(t, options(damaged, "/d1"))
			if got := again.Paths()[0]; got.ID != p.ID || got.Err() != nil || again.Epoch() != 2 {
				t.Fatalf("bit %d of %s: got mountpath %s (%v) in epoch %d", bit, name, got.ID, got.Err(), again.Epoch())
			}
			must(t, again.Close())
			content, err := damaged.ReadFile(name)
			must(t, err)
			_, err = decodeIdentity(content)
			must(t, err)
		}
	}

	foreign := own
	foreign.Target++
	must(t, m.WriteFileSync(volume, foreign.Encode()))
	must(t, m.Corrupt(identityName("/d1"), 50, 1))
	wantRefused(t, options(m, "/d1"), ais.Unavailable, "cannot be read")
}
