package nodedir

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
)

func secretOn(t *testing.T, mem *disk.Mem) string {
	t.Helper()
	d := &Dir{Boot: &raftlog.Boot{}, Config: Config{Machine: &machine.Machine{FS: mem}, Path: "/", Log: slog.New(slog.DiscardHandler)}}
	mustSucceed(t, d.OpenSecret())
	return d.ClusterSecret().Current
}

func TestSecretSurvivesDamageToEitherCopy(t *testing.T) {
	t.Parallel()
	const secret = "the secret of the test 2"
	intact := disk.NewMem(disk.Options{})
	mustSucceed(t, intact.WriteFileSync("/secret", []byte(secret+"\n")))
	secretOn(t, intact)
	for _, name := range []string{"/secret", "/secret.spare"} {
		content, err := intact.ReadFile(name)
		mustSucceed(t, err)
		masks := [][]byte{content} // which zeroes it
		for bit := range 8 * len(content) {
			mask := make([]byte, len(content))
			mask[bit/8] = 1 << (bit % 8)
			masks = append(masks, mask)
		}
		for _, mask := range masks {
			mem := intact.Clone()
			mustSucceed(t, mem.Corrupt(name, 0, mask...))
			got := secretOn(t, mem)
			if repaired, _ := mem.ReadFile(name); got != secret || !bytes.Equal(repaired, content) {
				t.Fatalf("%s changed by %x: got the secret %q and the file %q", name, mask, got, repaired)
			}
		}
	}

	replaced := intact.Clone()
	mustSucceed(t, replaced.WriteFileSync("/secret", []byte("THE SECRET OF THE TEST 2\n")))
	if got := secretOn(t, replaced); got == secret {
		t.Error("the spare has undone an operator's change")
	}
	rotated := intact.Clone()
	mustSucceed(t, rotated.WriteFileSync("/secret.before", []byte(secret+"\n")))
	mustSucceed(t, rotated.WriteFileSync("/secret", []byte("the secret of the test 3\n")))
	if got := secretOn(t, rotated); got == secret {
		t.Error("the spare has undone the change of an earlier release")
	}
}

func TestNoFlippedBitMakesTheRecordThatOfALaterRelease(t *testing.T) {
	t.Parallel()
	mem := disk.NewMem(disk.Options{})
	record := Record{Cluster: 0xc1, Node: 0xa1, Epoch: 3}
	mustSucceed(t, record.write(mem, "/"))
	size, err := mem.Stat("/" + recordBase)
	mustSucceed(t, err)
	for bit := range 8 * size {
		flipped := mem.Clone()
		mustSucceed(t, flipped.Corrupt("/"+recordBase, bit/8, 1<<(bit%8)))
		got, err := ReadRecord(flipped, "/")
		if err != nil && !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("bit %d: %v", bit, err)
		}
		if err == nil && got.Node != record.Node && !differInOneDigit(uint64(got.Node), uint64(record.Node)) {
			t.Errorf("bit %d: node %s would pass for another node", bit, got.Node)
		}
	}
}
